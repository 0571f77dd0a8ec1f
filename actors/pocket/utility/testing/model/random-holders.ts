import { max } from '#chain/encoding/bigint.ts';
import type { GovernanceMessage, Message } from '#chain/transactions/messages.ts';
import { decodeTransaction } from '#chain/transactions/transaction.ts';
import type { Random } from '#runtime/random.ts';
import { actorMessageOf, doubleSign, stakeOf } from '../chain.ts';
import { changeOf, sendOf, type TestKey } from '../fixtures.ts';
import { propose, type TestGroup } from '../groups.ts';
import {
  batchMessageOf,
  delegateOf,
  executionOf,
  profileOf,
  REFERENDUM,
  redelegateOf,
  submitOf,
  undelegateOf,
  voteOf,
  withdrawOf,
} from '../holders.ts';
import { OPTIONS, worthOf } from './holders/book.ts';
import type { PlainState } from './plain-state.ts';

type Holder = TestKey | TestGroup;

/** A poll, a change, two changes of which the second fails, and a change that is not the referendum's to make. */
const PROPOSALS: readonly GovernanceMessage[][] = [
  [],
  [changeOf('minimum_delegation', 1, REFERENDUM)],
  [changeOf('minimum_delegation', 5_000, REFERENDUM), changeOf('proofs_per_block', 1, REFERENDUM)],
  [changeOf('referendum_quorum', 34, REFERENDUM)],
];

/** Makes random delegations, referenda and batches, while validators come, offend and go. */
export class RandomHolders {
  readonly #random: Random;
  readonly #state: PlainState;
  readonly #keys: readonly TestKey[];
  readonly #holders: readonly Holder[];
  readonly #setup: Message[];

  /** @param keys the first is the founding validator @param group any key executes its proposals at once */
  constructor(random: Random, state: PlainState, keys: readonly TestKey[], group?: TestGroup) {
    this.#random = random;
    this.#state = state;
    this.#keys = keys;
    this.#holders = group ? [...keys, group] : keys;
    this.#setup = [profileOf(keys[0]!, 777), stakeOf(keys[1]!, 2_000_000n), profileOf(keys[1]!, 777)];
    if (group) this.#setup.push(group.creation, sendOf(keys[0]!, group.address, 10_000_000n));
  }

  next(): Message {
    if (this.#setup.length > 0) return this.#setup.shift()!;
    const [roll, by, other] = [this.#random.fraction(), this.#pick(this.#holders), this.#pick(this.#keys.slice(1))];
    if (roll < 0.008) return decodeTransaction(doubleSign(other, this.#state.height, 8n)).message;
    if (roll < 0.015) return actorMessageOf('Unstake', other);
    if (roll < 0.07) return stakeOf(other, 2_000_000n);
    if (roll < 0.14)
      return voteOf(this.#keys[0]!, this.#referendum(), this.#mostly('yes', this.#pick(OPTIONS)), this.#keys[0]);
    if (roll < 0.17) return this.#sentBy(by, submitOf(by, this.#pick(PROPOSALS), this.#mostly(100_000n, 2_000n)));
    if (roll < 0.25) return this.#sentBy(by, this.#execution(by));
    const batched = Array.from({ length: this.#pick([2, 2, 3]) }, () => this.#batchable(by));
    return this.#sentBy(by, roll < 0.45 ? batchMessageOf(by, batched) : batched[0]!);
  }

  /** The next step out for every position, and for every validator but the founder. */
  exits(): Message[] {
    const { book, validators, height } = this.#state;
    const staying = this.#keys.slice(1).filter(({ hex }) => validators.get(hex)?.payoutHeight === null);
    const steps = book.positions.flatMap(({ delegator, validator, shares, entries }) => {
      const [by, from] = [this.#holder(delegator), this.#holder(validator)];
      if (!validators.has(validator) || entries.some(({ release }) => release <= height))
        return withdrawOf(by, from, this.#keys[0]);
      return shares > 0n ? this.#sentBy(by, undelegateOf(by, from)) : [];
    });
    return [...staying.map((key) => actorMessageOf('Unstake', key)), ...steps];
  }

  #execution(by: Holder): Message {
    const id = this.#referendum();
    const count = this.#state.book.referenda.get(id)?.messages.length;
    const submitted = PROPOSALS.find(({ length }) => length === count) ?? [];
    return executionOf(by, id, this.#mostly(submitted, this.#pick(PROPOSALS)));
  }

  #batchable(by: Holder): Message {
    const { book } = this.#state;
    const own = book.positions.filter(({ delegator }) => delegator === by.hex);
    const { validator, shares } = this.#pick(own) ?? { validator: by.hex, shares: 0n };
    const [from, worth] = [this.#holder(validator), worthOf(book, validator, shares)];
    const others = this.#keys.filter((key) => key !== from);
    const open = others.filter(({ hex }) => book.profiles.has(hex));
    const to = this.#pick(this.#mostly(open.length > 0 ? open : others, others));
    const part = this.#pick([
      'all' as const,
      ...[1n, worth / 9n, worth / 3n, worth - 1_000n, worth - 1n, worth + 1n].map((n) => max(1n, n)),
    ]);
    const commission = (book.profiles.get(by.hex)?.commission ?? 777) + this.#pick([-1, 0, 100, 100, 101]);
    return this.#pick<Message>([
      profileOf(this.#mostly(by, to), commission, by),
      delegateOf(by, to, this.#mostly(700_001n, this.#pick([999n, 1_000n]))),
      delegateOf(by, from, this.#mostly(300_007n, 10n ** 9n)),
      undelegateOf(by, from, part),
      undelegateOf(by, from, 1n),
      redelegateOf(by, from, to, part),
      withdrawOf(this.#pick([by, to]), from, by),
      voteOf(by, this.#referendum(), this.#pick(OPTIONS), this.#pick([undefined, undefined, by, to])),
      sendOf(by, to.address, this.#mostly(7n, 10n ** 9n)),
    ]);
  }

  #referendum(): bigint {
    const { referenda, lastId } = this.#state.book;
    return this.#mostly(this.#pick([...referenda.keys()]) ?? 1n, lastId + 1n);
  }

  #sentBy(holder: Holder, message: Message): Message {
    return 'seed' in holder ? message : propose(this.#pick(this.#keys), message);
  }

  #holder(address: string): Holder {
    return this.#holders.find(({ hex }) => hex === address)!;
  }

  #mostly<T>(usual: T, rare: T): T {
    return this.#random.fraction() < 0.85 ? usual : rare;
  }

  #pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.#random.fraction() * items.length)]!;
  }
}

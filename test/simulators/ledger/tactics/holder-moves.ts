import { changeOf, type TestKey } from '#actors/pocket/utility/testing/fixtures.ts';
import {
  delegateOf,
  executionOf,
  profileOf,
  REFERENDUM,
  redelegateOf,
  submitOf,
  undelegateOf,
  voteOf,
  withdrawOf,
} from '#actors/pocket/utility/testing/holders.ts';
import { OPTIONS } from '#actors/pocket/utility/testing/model/holders/book.ts';
import { referendaIn } from '#actors/pocket/utility/testing/model/holders/compare.ts';
import { max } from '#chain/encoding/bigint.ts';
import type { Referendum } from '#chain/state/referenda/referendum.ts';
import { decodeMessage } from '#chain/transactions/message-codecs.ts';
import type { GovernanceMessage, Message } from '#chain/transactions/messages.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import { type Party, POKT } from '../world/cast.ts';
import { LARGE_STAKE } from '../world/networks.ts';
import type { Holding, World } from '../world/world.ts';

/** Enough for the last of 16 referenda. */
export const ANY_DEPOSIT = 2n ** 15n * 1_000n * POKT;
/** What the adversary wants from a referendum. */
export const HOSTILE_CHANGE = changeOf('referendum_quorum', 67, REFERENDUM);

export function messagesOf({ messages }: Referendum): GovernanceMessage[] {
  return messages.map(({ type, value }) => decodeMessage(type, value) as GovernanceMessage);
}

/** Random messages of one token holder. Most are plausible, and many are at a limit. Undefined if the moment offers none. */
export class HolderMoves {
  readonly #world: World;
  readonly #random: RandomSource;
  readonly #signer: Party;

  constructor(world: World, random: RandomSource, signer: Party) {
    this.#world = world;
    this.#random = random;
    this.#signer = signer;
  }

  profile(validator: TestKey): Message {
    const old = this.#world.state.records.profile.get(validator.hex);
    const rates = old ? [-1, 0, 1, 100, 100, 101].map((step) => old.commission + step) : [0, 333, 1_000, 10_000];
    return profileOf(validator, Math.max(0, Math.min(10_000, this.#random.pick(rates))), this.#signer);
  }

  delegate(): Message {
    const { hostile, headroom } = this.#world;
    const large = (hostile.has(this.#signer.hex) ? headroom : LARGE_STAKE) / BigInt(this.#random.between(2, 40));
    const amount = this.#random.pick([this.#minimum - 1n, this.#minimum, 777n * POKT + 1n, large, large]);
    return delegateOf(this.#signer, this.#validator(), max(1n, amount));
  }

  undelegate(): Message {
    const { validator, worth } = this.#holding();
    return undelegateOf(this.#signer, validator, this.#partOf(worth));
  }

  redelegate(): Message | undefined {
    const [{ validator, worth }, destination] = [this.#holding(), this.#validator()];
    return validator === destination
      ? undefined
      : redelegateOf(this.#signer, validator, destination, this.#partOf(worth));
  }

  /** For anyone, and mostly around the release. */
  withdraw(): Message {
    const { holdings, chain, state } = this.#world;
    const near = holdings.filter(
      ({ validator, entries }) =>
        !state.validators.has(validator.hex) || entries.some(({ release }) => release <= chain.height),
    );
    const { delegator, validator } = this.#random.sample(near, 1)[0] ?? this.#holding();
    return withdrawOf(delegator, validator, this.#signer);
  }

  submit(): Message {
    const messages = this.#random.sample(
      [HOSTILE_CHANGE, changeOf('acl_owner', this.#signer.hex, REFERENDUM)],
      this.#random.between(0, 2),
    );
    return submitOf(this.#signer, messages, this.#random.pick([1_000n * POKT, ANY_DEPOSIT]));
  }

  vote(validator?: TestKey): Message {
    return voteOf(this.#signer, this.#referendum()?.id ?? 1n, this.#random.pick(OPTIONS), validator);
  }

  execute(): Message {
    const one = this.#referendum();
    const isFaithful = one !== undefined && one.messages.length > 0 && this.#random.happens(0.8);
    return executionOf(this.#signer, one?.id ?? 1n, isFaithful ? messagesOf(one) : [HOSTILE_CHANGE]);
  }

  /** Any change of a position. */
  move(): Message | undefined {
    return this[this.#random.pick(['delegate', 'delegate', 'undelegate', 'redelegate', 'withdraw'] as const)]();
  }

  get #minimum(): bigint {
    return BigInt(this.#world.state.params.get('minimum_delegation') ?? POKT);
  }

  #validator(): TestKey {
    const { keys, state } = this.#world;
    const all = Object.values(keys).flat();
    const open = all.filter(({ hex }) => state.records.bond.has(hex));
    return this.#random.pick(open.length > 0 && this.#random.happens(0.9) ? open : all);
  }

  #holding(): Holding {
    const delegator = this.#signer;
    const own = this.#world.holdings.filter((one) => one.delegator.hex === delegator.hex);
    return this.#random.sample(own, 1)[0] ?? { delegator, validator: this.#validator(), worth: 0n, entries: [] };
  }

  #partOf(worth: bigint): bigint | 'all' {
    const most = worth - this.#minimum;
    return this.#random.happens(0.25)
      ? 'all'
      : max(1n, this.#random.pick([1n, worth / 3n, worth / 7n, most, most + 1n, worth, worth + 1n]));
  }

  #referendum(): Referendum | undefined {
    return this.#random.sample(referendaIn(this.#world.state.records), 1)[0];
  }
}

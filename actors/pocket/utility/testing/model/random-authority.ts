import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { ACTOR_VALIDATOR } from '#chain/state/actor.ts';
import { signKeyProof } from '#chain/transactions/key-proof.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { Random } from '#runtime/random.ts';
import { actorMessageOf, stakeOf } from '../chain.ts';
import { changeOf, NETWORK, type TestKey } from '../fixtures.ts';
import { policyOf, propose, revoke, TestGroup } from '../groups.ts';
import type { PlainState } from './plain-state.ts';

/** Makes random messages about who may stake a validator and who governs, from keys and through a group. */
export class RandomAuthority {
  readonly #random: Random;
  readonly #state: PlainState;
  readonly #keys: readonly TestKey[];
  /** Any key executes its proposals at once. It is missing until one of the messages creates it. */
  readonly #group: TestGroup;

  /** @param keys the first is the founding validator */
  constructor(random: Random, state: PlainState, keys: readonly TestKey[]) {
    this.#random = random;
    this.#state = state;
    this.#keys = keys;
    this.#group = new TestGroup(keys[0]!, policyOf(keys, 1));
  }

  next(): Message {
    const roll = this.#random.fraction();
    if (roll < 0.03) return this.#group.creation;
    if (roll < 0.1) {
      return {
        type: 'utility.MessageSend',
        from: this.#pick(this.#keys).address,
        to: this.#group.address,
        amount: 1_000_000n,
      };
    }
    if (roll < 0.3) return actorMessageOf('Unstake', this.#pick(this.#keys.slice(1)));
    return roll < 0.55 ? this.#govern() : this.#stake();
  }

  #stake(): Message {
    const unstaked = this.#keys.filter(({ address }) => !this.#state.actor(ACTOR_VALIDATOR, address));
    const key = this.#pick([this.#keys[0]!, ...unstaked]);
    const output = this.#account();
    const terms = { networkId: NETWORK, output, height: this.#state.height };
    const flaw = this.#pick([
      {},
      {},
      { networkId: 'other' },
      { output: this.#account() },
      { height: terms.height - 1n || 1n },
    ]);
    const keyProof = signKeyProof(this.#pick([key, key, this.#pick(this.#keys)]).seed, { ...terms, ...flaw });
    const stake = { ...stakeOf(key, 1_000_000n), output, signer: output };
    return this.#sentBy(output, this.#pick([stake, { ...stake, keyProof }, { ...stake, keyProof }]));
  }

  #govern(): Message {
    const actual = fromHex(this.#state.params.get('acl_owner')!);
    const signer = this.#pick([actual, actual, this.#account()]);
    const owner = this.#pick([this.#account(), this.#group.address]);
    const list = this.#keys
      .map(({ hex }) => hex)
      .sort()
      .join();
    const message = this.#pick<Message>([
      { type: 'utility.MessageOwners', owner, signer },
      changeOf('validator_allow_list_owner', toHex(owner), { address: signer }),
      changeOf('validator_allow_list', this.#pick(['', list, list, list]), { address: signer }),
    ]);
    return this.#sentBy(signer, message);
  }

  #sentBy(signer: Uint8Array, message: Message): Message {
    if (toHex(signer) !== this.#group.hex) return message;
    const member = this.#pick(this.#keys);
    return this.#random.fraction() < 0.8 ? propose(member, message) : revoke(member, 1n, message);
  }

  #account(): Uint8Array {
    return this.#pick([...this.#keys, this.#group, this.#group]).address;
  }

  #pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.#random.fraction() * items.length)]!;
  }
}

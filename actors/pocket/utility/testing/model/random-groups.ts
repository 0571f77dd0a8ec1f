import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { stakesItself } from '#chain/state/actor.ts';
import type { GroupPolicy } from '#chain/state/groups/group.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { Random } from '#runtime/random.ts';
import type { TestKey } from '../fixtures.ts';
import { approve, execute, policyOf, propose, revoke, TestGroup } from '../groups.ts';
import type { PlainGroups } from './plain-groups.ts';
import type { RandomMessages } from './random-messages.ts';

/** The genesis file gives this parameter to a group. */
export const GROUP_OWNED_PARAM = 'message_delegate_fee';

/** Makes random messages of groups. It looks at the model, so that most of them are plausible. */
export class RandomGroups {
  readonly #random: Random;
  readonly #groups: PlainGroups;
  readonly #keys: readonly TestKey[];
  readonly #others: RandomMessages;

  constructor(random: Random, groups: PlainGroups, keys: readonly TestKey[], others: RandomMessages) {
    this.#random = random;
    this.#groups = groups;
    this.#keys = keys;
    this.#others = others;
  }

  next(): Message {
    const [hex, { policy, proposals, made }] = this.#pick([...this.#groups.all]);
    const group = fromHex(hex);
    const members = this.#keys.filter((key) => policy.members.map(toHex).includes(key.hex));
    const member = this.#pick(this.#chance(0.92) ? members : this.#keys);
    if (this.#chance(0.04))
      return new TestGroup(this.#keys[0]!, policyOf(this.#keys.slice(0, 2), this.#pick([1, 2]))).creation;
    if (this.#chance(0.1)) return { type: 'utility.MessageSend', from: member.address, to: group, amount: 3_000_000n };
    if (proposals.length === 0 || this.#chance(0.3)) return propose(member, this.#proposable(group));
    const { id, message } = this.#pick(proposals);
    const act = this.#pick([approve, approve, approve, execute, execute, revoke]);
    return act(member, this.#chance(0.95) ? id : made, message);
  }

  #proposable(signer: Uint8Array): Message {
    if (this.#chance(0.1)) return { type: 'utility.MessageGroupUpdate', policy: this.#policy(), signer };
    if (this.#chance(0.2)) {
      return {
        type: 'utility.MessageChangeParameter',
        name: GROUP_OWNED_PARAM,
        value: this.#pick(['5', '900']),
        signer,
      };
    }
    for (;;) {
      const { message } = this.#others.next();
      if (message.type === 'utility.MessageSend') return { ...message, from: signer };
      if (message.type === 'utility.MessageStake') {
        if (!stakesItself(message.actorType)) return { ...message, output: signer, signer };
      } else if (/Stake|[pP]ause|stake|[dD]elegate|Service|Share|Dao/.test(message.type)) {
        return { ...message, signer } as Message;
      }
    }
  }

  #policy(): GroupPolicy {
    const members = this.#keys.filter((_, index) => index < 2 || this.#chance(0.3));
    return policyOf(members, this.#pick([1, 2, 2]), this.#pick([0n, 1n, 3n]));
  }

  #chance(probability: number): boolean {
    return this.#random.fraction() < probability;
  }

  #pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.#random.fraction() * items.length)]!;
  }
}

import { toHex } from '../../../chain/encoding/hex.ts';
import { referendumMessageOf } from '../../../chain/transactions/message-kinds.ts';
import type { PreparedTransaction } from '../prepared-transaction.ts';
import type { StateView } from '../state-view.ts';
import { PriorityLane } from './priority-lane.ts';

/** The pending referendum messages of validators' output addresses. The members of a group share its quota. */
export class ReferendumLane extends PriorityLane {
  #outputs: ReadonlySet<string> = new Set();
  #lastId = 0n;

  /** Admission calls it with the state that it has read for such messages. */
  setTip({ validators, stakes }: Pick<StateView, 'validators' | 'stakes'>): void {
    if (stakes === undefined) return;
    this.#outputs = new Set([...validators.values()].map(({ output }) => toHex(output)));
    this.#lastId = stakes.referenda.found.find((record) => record.kind === 'index')?.lastId ?? 0n;
  }

  protected holderOf({ transaction }: PreparedTransaction): string | null {
    const message = referendumMessageOf(transaction.message);
    if (message === null) return null;
    // With priority, a vote could overtake the pending submission that it refers to.
    if (message.type !== 'utility.MessageReferendumSubmit' && message.id > this.#lastId) return null;
    const signer = toHex(message.signer);
    return this.#outputs.has(signer) ? signer : null;
  }
}

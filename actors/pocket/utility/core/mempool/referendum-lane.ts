import { toHex } from '#chain/encoding/hex.ts';
import { referendumHeights } from '#chain/state/referenda/referendum.ts';
import { referendumMessageOf } from '#chain/transactions/message-kinds.ts';
import type { ReferendumMessage } from '#chain/transactions/messages.ts';
import type { PreparedTransaction } from '../ledger/prepared-transaction.ts';
import type { StateView } from '../ledger/state-view.ts';
import { PriorityLane } from './priority-lane.ts';

type Tip = Pick<StateView, 'validators' | 'stakes'> & { readonly height: bigint };

/** The pending referendum messages of validators' output addresses. The members of a group share its quota. */
export class ReferendumLane extends PriorityLane {
  #outputs: ReadonlySet<string> = new Set();
  #tip: Tip | null = null;

  /** Admission calls it with the state that it has read for such messages. */
  setTip(tip: Tip): void {
    if (tip.stakes === undefined) return;
    this.#outputs = new Set([...tip.validators.values()].map(({ output }) => toHex(output)));
    this.#tip = tip;
  }

  protected holderOf({ transaction }: PreparedTransaction): string | null {
    const message = referendumMessageOf(transaction.message);
    if (message === null) return null;
    const signer = toHex(message.signer);
    return this.#outputs.has(signer) && isReferendumCurrent(message, this.#tip!) ? signer : null;
  }
}

/** False if the message comes too late, or could overtake the pending submission of its referendum. */
export function isReferendumCurrent(message: ReferendumMessage, { stakes, height }: Tip): boolean {
  if (message.type === 'utility.MessageReferendumSubmit') return true;
  const index = stakes?.referenda.found.find((record) => record.kind === 'index');
  const period = index?.open.find(({ id }) => id === message.id);
  if (period === undefined) return false;
  if (message.type === 'utility.MessageReferendumExecute') return true;
  return height < referendumHeights(period)[message.validator ? 'validatorEnd' : 'end'];
}

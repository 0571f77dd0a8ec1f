import { kindOf } from '#chain/transactions/message-codecs.ts';
import { effectiveMessage } from '#chain/transactions/message-kinds.ts';
import type { MessageKind } from '#chain/transactions/messages.ts';
import type { ReceiptRow } from '#chain/transactions/receipts.ts';
import { RESULT_OK } from '#chain/transactions/submission-codes.ts';
import { hasCode } from '#runtime/errors.ts';
import type { BlockLedger } from '../ledger.ts';
import type { PreparedTransaction } from '../prepared-transaction.ts';

/** A held transaction pays nothing, so a proposal executes only this many of one sender. */
const MAX_HELD_PER_SENDER = 8;
/** Whether a message can depend on a held one: an unpause on its pause, or a vote on its delegation. */
const CAN_DEPEND: Readonly<Record<MessageKind, boolean>> = {
  staking: true,
  delegation: true,
  referendum: true,
  batch: true,
  send: false,
  relayTerms: false,
  submission: false,
  governance: false,
  ibc: false,
  groupPolicy: false,
  member: false,
  evidence: false,
};

/** Decides which transactions one proposal leaves for later, to keep the quorum. */
export class HeldTransactions {
  readonly #ledger: BlockLedger;
  readonly #countBySender = new Map<string, number>();

  constructor(ledger: BlockLedger) {
    this.#ledger = ledger;
  }

  /**
   * Applies an admitted transaction, or returns null and changes nothing. One that would fail without a held one of its
   * sender waits too. One that succeeds goes ahead, because it may be the one that helps.
   */
  applyOrHold(prepared: PreparedTransaction, index: number): ReceiptRow | null {
    const { message } = prepared.transaction;
    const held = this.#countBySender.get(prepared.sender) ?? 0;
    const mayDepend = held > 0 && CAN_DEPEND[kindOf(effectiveMessage(message))];
    if (mayDepend && held >= MAX_HELD_PER_SENDER) return null;
    try {
      if (!mayDepend || this.#ledger.tryOut(prepared).code === RESULT_OK)
        return this.#ledger.applyGuarded(prepared, index);
    } catch (error) {
      if (!hasCode(error, 'QUORUM_AT_RISK')) throw error;
    }
    this.#countBySender.set(prepared.sender, held + 1);
    return null;
  }
}

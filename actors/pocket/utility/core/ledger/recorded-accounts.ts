import { type BalanceCause, type BalanceChange, NO_TRANSACTION } from '#chain/state/balance-changes.ts';
import type { Funds } from './balances.ts';
import type { UndoLog } from './overlays/undo-log.ts';

/** The balances of accounts during a block. No balance changes without a reason, so every history adds up. */
export class RecordedAccounts {
  readonly changes: BalanceChange[] = [];
  readonly #funds: Funds;
  readonly #undoLog: UndoLog;
  #index = NO_TRANSACTION;
  #isSend = false;

  constructor(funds: Funds, undoLog: UndoLog) {
    this.#funds = funds;
    this.#undoLog = undoLog;
  }

  /** Attributes the following changes to a transaction, or to the block itself. */
  attributeTo(index: number, messageType = ''): void {
    this.#index = index;
    this.#isSend = messageType === 'utility.MessageSend';
  }

  /** The position in the block of the transaction that is being applied. */
  get transactionIndex(): number {
    return this.#index;
  }

  get(address: string): bigint {
    return this.#funds.get(address);
  }

  add(address: string, amount: bigint, cause: BalanceCause): void {
    this.#funds.add(address, amount);
    const isInBytes = this.#isSend && (cause.reason === 'fee' || cause.reason === 'transfer');
    if (amount !== 0n && !isInBytes) this.#record(address, amount, cause);
  }

  /** Records the loss of stake in the history of an actor. Its balance does not change. */
  recordSlash(address: string, burned: bigint, offence: Offence): void {
    this.recordLoss(address, { reason: 'slash', detail: offence, burned });
  }

  /** Records tokens that were burned outside the account. */
  recordLoss(address: string, cause: BalanceCause & { burned: bigint }): void {
    if (cause.burned > 0n) this.#record(address, 0n, cause);
  }

  #record(address: string, amount: bigint, cause: BalanceCause): void {
    const { reason, counterparty = '', detail = '', burned = 0n, packet } = cause;
    const change = { index: this.#index, address, amount, reason, counterparty, detail, burned };
    this.changes.push(packet ? { ...change, packet } : change);
    this.#undoLog.record(() => this.changes.pop());
  }
}

export type Offence = 'double_sign' | 'false_checkpoint' | 'missed_blocks' | 'missing_proof';

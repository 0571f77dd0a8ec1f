import type { CodedError } from '../../../../../runtime/errors.ts';
import type { TransactionBatch } from '../batch/transaction-batch.ts';
import { costOf } from '../ledger.ts';
import { accountPrice, maxFeeError } from '../max-fee.ts';
import { type LedgerRules, transferFee } from '../rules.ts';

/** What the transactions of a batch would cost in the next block. */
export class BatchPricing {
  readonly #batch: TransactionBatch;
  readonly #rules: LedgerRules;
  readonly #hasRecipient: Uint8Array | undefined;
  readonly #transferFee: bigint;

  /** @param hasRecipient as in `TipView` */
  constructor(batch: TransactionBatch, rules: LedgerRules, hasRecipient: Uint8Array | undefined) {
    this.#batch = batch;
    this.#rules = rules;
    this.#hasRecipient = hasRecipient;
    this.#transferFee = transferFee(rules);
  }

  /** What a transfer pays for its recipient's account. It counts for each pending one, because any may come first. */
  accountPrice(index: number): bigint {
    if (this.#hasRecipient?.[index] !== 0) return 0n;
    const other = this.#batch.other(index);
    return other === null || other.transaction.message.type === 'utility.MessageSend' ? accountPrice(this.#rules) : 0n;
  }

  /** The fee, the amount and the price of a new account. */
  cost(index: number): bigint {
    const other = this.#batch.other(index);
    const cost = other === null ? this.#transferFee + this.#batch.amountOf(index) : costOf(other, this.#rules);
    return this.#hasRecipient === undefined ? cost : cost + this.accountPrice(index);
  }

  /** Null unless the next block cannot contain the transaction because of its maximum fee. */
  maxFeeError(index: number): CodedError | null {
    const batch = this.#batch;
    const isPlain = batch.isPlain(index);
    if (isPlain && !batch.hasOptionalFields(index)) return null;
    const growthPrice = this.accountPrice(index);
    if (isPlain && batch.allowsFee(index, this.#transferFee + growthPrice)) return null;
    return maxFeeError(batch.decode(index), this.#rules, growthPrice);
  }
}

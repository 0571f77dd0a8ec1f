import type { CodedError } from '#runtime/errors.ts';
import { keepShape } from '#wasm/keep-shape.ts';
import type { TransactionBatch } from '../ledger/batch/transaction-batch.ts';
import type { Forecast } from '../ledger/forecast/forecast.ts';
import { costOf } from '../ledger/ledger.ts';
import { accountPrice, maxFeeError } from '../ledger/max-fee.ts';
import { type LedgerRules, transferFee } from '../ledger/rules.ts';

/** What the tip tells about the transactions of a batch, by their indexes. */
export interface PriceView {
  /** 1 for each transaction whose recipient has an account. Absent while a new account is free. */
  readonly hasRecipient?: Uint8Array | undefined;
  /** Of those that are not plain transfers. */
  readonly forecasts?: ReadonlyMap<number, Forecast> | undefined;
}

/** What the transactions of a batch would cost in the next block. */
export class BatchPricing {
  readonly #batch: TransactionBatch;
  readonly #rules: LedgerRules;
  readonly #hasRecipient: Uint8Array | undefined;
  readonly #forecasts: PriceView['forecasts'];
  readonly #transferFee: bigint;

  constructor(batch: TransactionBatch, rules: LedgerRules, { hasRecipient, forecasts }: PriceView) {
    this.#batch = batch;
    this.#rules = rules;
    this.#hasRecipient = hasRecipient;
    this.#forecasts = forecasts;
    this.#transferFee = transferFee(rules);
    keepShape(this);
  }

  /** A new account counts for each pending transaction that pays it, because any may come first. */
  growthPrice(index: number): bigint {
    if (this.#hasRecipient === undefined) return 0n;
    if (!this.#isTransfer(index)) return this.#forecasts?.get(index)?.growthPrice ?? 0n;
    return this.#hasRecipient[index] === 0 ? accountPrice(this.#rules) : 0n;
  }

  /** The end of a sentence about the cost. Empty if growth is no part of it. */
  describeGrowth(index: number): string {
    const price = this.growthPrice(index);
    const purpose = this.#isTransfer(index) ? "the recipient's new account" : 'the growth of the state';
    return price === 0n ? '' : `, including ${price} for ${purpose}`;
  }

  #isTransfer(index: number): boolean {
    const other = this.#batch.other(index);
    return other === null || other.transaction.message.type === 'utility.MessageSend';
  }

  /** The fee, the amounts and the price of growth. */
  cost(index: number): bigint {
    const other = this.#batch.other(index);
    const cost = other === null ? this.#transferFee + this.#batch.amountOf(index) : costOf(other, this.#rules);
    return this.#hasRecipient === undefined ? cost : cost + this.growthPrice(index);
  }

  /** Null unless the next block cannot contain the transaction because of its maximum fee. */
  maxFeeError(index: number): CodedError | null {
    const batch = this.#batch;
    const isPlain = batch.isPlain(index);
    if (isPlain && !batch.hasOptionalFields(index)) return null;
    const growthPrice = this.growthPrice(index);
    if (isPlain && batch.allowsFee(index, this.#transferFee + growthPrice)) return null;
    return maxFeeError(batch.decode(index), this.#rules, growthPrice);
  }
}

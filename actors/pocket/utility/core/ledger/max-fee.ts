import { ENTRY_BYTES } from '#chain/state/state-size.ts';
import { CodedError } from '#runtime/errors.ts';
import type { PreparedTransaction } from './prepared-transaction.ts';
import { feeOf, type LedgerRules } from './rules.ts';

/** The uPOKT that a transfer pays for the account of a new recipient. */
export function accountPrice({ space }: LedgerRules): bigint {
  return (space?.bytePrice ?? 0n) * BigInt(ENTRY_BYTES);
}

/**
 * Null if a transaction allows its fee and this price of its growth.
 *
 * The growth of a Send is known before it runs, so a Send above its maximum is in no block. Other messages must run
 * first. They fail and pay their fee, because anyone could otherwise make proposers run them for nothing.
 * Admission spares most of them that, by its forecast.
 */
export function maxFeeError(prepared: PreparedTransaction, rules: LedgerRules, growthPrice: bigint): CodedError | null {
  const { maxFee } = prepared.transaction;
  if (maxFee === undefined) return null;
  const needed = feeOf(rules, prepared) + growthPrice;
  if (needed <= maxFee) return null;
  const growth = growthPrice === 0n ? '' : `, including ${growthPrice} for the growth of the state`;
  return new CodedError(
    'MAX_FEE_EXCEEDED',
    `The transaction costs ${needed} uPOKT${growth}, but its max_fee is ${maxFee}. Sign it with a higher one.`,
    { needed, max_fee: maxFee },
  );
}

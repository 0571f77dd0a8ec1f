import { balanceKey } from '#chain/ibc/paths.ts';
import { voucherOf } from '#chain/transactions/messages.ts';
import { invariant } from '#runtime/errors.ts';
import type { PreparedTransaction } from '../ledger/prepared-transaction.ts';

/** The voucher balance that a transaction spends from, by its key in the trie `token`; null if it spends no voucher. */
export function voucherSpending(prepared: PreparedTransaction | null): { key: string; amount: bigint } | null {
  const voucher = prepared && voucherOf(prepared.transaction.message);
  return voucher && { key: balanceKey(prepared.sender, voucher.denom), amount: voucher.amount };
}

/** What pending transactions spend from each voucher balance. It has at most one entry for each of them. */
export class PendingVouchers {
  readonly #amounts = new Map<string, bigint>();

  of(key: string): bigint {
    return this.#amounts.get(key) ?? 0n;
  }

  /** @param sign 1 when the transaction enters the mempool, -1 when it leaves */
  count(prepared: PreparedTransaction, sign: 1n | -1n): void {
    const spending = voucherSpending(prepared);
    if (spending === null) return;
    const amount = this.of(spending.key) + sign * spending.amount;
    invariant(amount >= 0n, 'no more vouchers are released than are pending');
    if (amount === 0n) this.#amounts.delete(spending.key);
    else this.#amounts.set(spending.key, amount);
  }
}

import { viewOf } from '#wasm/slices.ts';
import { ADDRESS_BYTES } from '../encoding/address.ts';
import { formatAmount } from '../encoding/amounts.ts';
import type { Account } from './account.ts';

/** Concatenated amounts, each as 16 big-endian bytes. */
export type AmountList = Uint8Array;
/** Concatenated rows of an address and its amount, in no particular order. An address occurs once. */
export type BalanceList = Uint8Array;

export const AMOUNT_BYTES = 16;
export const BALANCE_BYTES = ADDRESS_BYTES + AMOUNT_BYTES;

const MAX_UINT64 = 2n ** 64n - 1n;

/** Reads the amount at a byte offset. */
export function amountAt(view: DataView, offset: number): bigint {
  const low = view.getBigUint64(offset + 8);
  if (view.getUint32(offset) === 0 && view.getUint32(offset + 4) === 0) return low;
  return (view.getBigUint64(offset) << 64n) | low;
}

/** Writes an amount at a byte offset. @throws AMOUNT_INVALID */
export function setAmount(view: DataView, offset: number, amount: bigint): void {
  if (amount >= 0n && amount <= MAX_UINT64) {
    view.setBigUint64(offset, 0n);
  } else {
    formatAmount(amount);
    view.setBigUint64(offset, amount >> 64n);
  }
  view.setBigUint64(offset + 8, amount);
}

/** @throws AMOUNT_INVALID */
export function packAmounts(amounts: readonly bigint[]): AmountList {
  const list = new Uint8Array(amounts.length * AMOUNT_BYTES);
  const view = viewOf(list);
  for (const [index, amount] of amounts.entries()) setAmount(view, index * AMOUNT_BYTES, amount);
  return list;
}

/** @throws AMOUNT_INVALID */
export function packBalances(rows: readonly Account[]): BalanceList {
  const list = new Uint8Array(rows.length * BALANCE_BYTES);
  const view = viewOf(list);
  for (const [index, { address, amount }] of rows.entries()) {
    list.set(address, index * BALANCE_BYTES);
    setAmount(view, index * BALANCE_BYTES + ADDRESS_BYTES, amount);
  }
  return list;
}

/** The addresses are views into the list. */
export function unpackBalances(list: BalanceList): Account[] {
  const view = viewOf(list);
  const rows: Account[] = [];
  for (let at = 0; at < list.length; at += BALANCE_BYTES) {
    rows.push({ address: list.subarray(at, at + ADDRESS_BYTES), amount: amountAt(view, at + ADDRESS_BYTES) });
  }
  return rows;
}

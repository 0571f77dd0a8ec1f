import { MAX_PER_PAGE } from '../routes/fields.ts';
import { listVoucherChanges, type VoucherEntry } from '../routes/ibc-transfers.ts';
import { CSV_HEADER, toCell, toCsvLine } from './balance-changes-csv.ts';
import type { CallOptions, Connection } from './connection.ts';
import { followCursor } from './paging.ts';

/** The columns for uPOKT, so that both files can be joined, and the voucher's path. */
export const VOUCHER_CSV_HEADER = `${CSV_HEADER},path`;

/** Yields all changes of an account's vouchers, oldest first. */
export function readVoucherChanges(
  node: Connection,
  address: string,
  options?: CallOptions,
): AsyncGenerator<VoucherEntry, void> {
  const request = { address, per_page: MAX_PER_PAGE, reverse: true };
  return followCursor(node, listVoucherChanges, request, ({ changes }) => changes, options);
}

/** One record of RFC 4180, without its line break. Its unit is the voucher's name. */
export function toVoucherCsvLine(change: VoucherEntry, formatAddress?: (hex: string) => string): string {
  const entry = { ...change, burned: '0', index: null, message_type: null };
  return `${toCsvLine(entry, formatAddress, change.denom)},${toCell(change.path)}`;
}

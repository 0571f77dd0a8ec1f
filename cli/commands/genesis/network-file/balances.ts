import { findColumn, findPaymentTable, ignoredColumnsOf } from '#cli/lists/header.ts';
import { type Notation, readRows } from '#cli/lists/payments.ts';
import { readTableText, type Table } from '#cli/lists/table.ts';
import { note } from '#cli/terminal/terminal.ts';
import { hasCode, toErrorRecord } from '#runtime/errors.ts';
import type { WrittenAddress } from '../review/addresses.ts';
import { invalidLine, invalidValue } from './field.ts';

/** All rows are in memory at once. */
const MAX_LINES = 2_000_000;
const MAX_FILE_BYTES = 256 * 1024 * 1024;

interface Context extends Notation {
  /** Gets each row's address, for the review. */
  readonly addresses: WrittenAddress[];
}

/** Reads the uPOKT of each hex address from a list. @throws NETWORK_FILE_INVALID */
export function readBalances(file: string, context: Context): Map<string, bigint> {
  try {
    const text = readTableText({ name: file, code: 'NETWORK_FILE_INVALID', maxBytes: MAX_FILE_BYTES });
    const table = findPaymentTable(text, MAX_LINES);
    const ignored = ignoredColumnsOf(table);
    if (ignored.length > 0) note(`${file}: these columns are ignored: ${ignored.join(', ')}`);
    if (table.rows.length === 0)
      throw invalidLine(
        file,
        table.header.line,
        'no row follows the header. Add some, or remove balances from the network file',
      );
    return collectBalances(file, table, context);
  } catch (error) {
    if (!hasCode(error, 'PAYMENTS_INVALID')) throw error;
    throw invalidValue(`${file}: ${withoutOptions(toErrorRecord(error).message)}`);
  }
}

function collectBalances(file: string, table: Table, context: Context): Map<string, bigint> {
  const balances = new Map<string, bigint>();
  const lines = new Map<string, number>();
  const column = findColumn(table.header, 'address');
  const texts = new Map(table.rows.map(({ line, cells }) => [line, cells[column]!]));
  readRows(table, context, ({ line, to, amount, recipient }) => {
    if (recipient.problem?.kind === 'pool')
      throw invalidValue('this address is a pool. To fund the treasury, set treasury in the network file');
    if (lines.has(to))
      throw invalidValue(`line ${lines.get(to)} has the same address. Keep one row, with the whole amount`);
    context.addresses.push({
      address: to,
      role: 'payment',
      text: texts.get(line)!,
      place: `${file} line ${line}`,
      purpose: String(amount),
    });
    lines.set(to, line);
    balances.set(to, amount);
  });
  return balances;
}

/** The network file has everything that the hash depends on, so the options of `send-many` do not exist here. */
function withoutOptions(message: string): string {
  return message
    .replace(/Pass --decimal-mark[^;]*/g, 'Add "decimal_mark: point" or "decimal_mark: comma" to the network file')
    .replaceAll(', or pass --encoding', '')
    .replaceAll("key's name, so it is not a payment", "founder's name");
}

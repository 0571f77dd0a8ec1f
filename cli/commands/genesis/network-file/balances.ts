import { withTokenName } from '../../../../actors/pocket/api/text/amounts.ts';
import { type KnownAddresses, withNetworkProblem } from '../../../../actors/pocket/api/text/recipient.ts';
import { hasCode, toErrorRecord } from '../../../../runtime/errors.ts';
import { unitOfCell } from '../../../lists/amount.ts';
import { findColumn, findPaymentTable, ignoredColumnsOf, unitOfTitle } from '../../../lists/header.ts';
import { type Notation, readRows } from '../../../lists/payments.ts';
import { type Row, readTableText, type Table } from '../../../lists/table.ts';
import { note } from '../../../terminal/terminal.ts';
import type { Warnings } from '../../../terminal/warnings.ts';
import { invalidLine, invalidValue } from './field.ts';
import { NO_CHECKSUM } from './values.ts';

/** All rows are in memory at once. */
const MAX_LINES = 2_000_000;
const MAX_FILE_BYTES = 256 * 1024 * 1024;

interface Context extends Notation {
  readonly known: KnownAddresses;
  readonly warnings: Warnings;
}

/** Reads the uPOKT of each hex address from a list. @throws NETWORK_FILE_INVALID */
export function readBalances(file: string, context: Context): Map<string, bigint> {
  try {
    const text = readTableText({ name: file, code: 'NETWORK_FILE_INVALID', maxBytes: MAX_FILE_BYTES });
    if (text.trimEnd().split(/\r*\n|\r/, MAX_LINES + 1).length > MAX_LINES)
      throw invalidLine(file, MAX_LINES + 1, `the file can have at most ${MAX_LINES} lines`);
    const table = findPaymentTable(text);
    const ignored = ignoredColumnsOf(table);
    if (ignored.length > 0) note(`${file}: these columns are ignored: ${ignored.join(', ')}`);
    const problem = findTableProblem(table);
    if (problem !== null) throw invalidLine(file, table.header.line, problem);
    return collectBalances(file, table, context);
  } catch (error) {
    if (!hasCode(error, 'PAYMENTS_INVALID')) throw error;
    throw invalidValue(`${file}: ${withoutOptions(toErrorRecord(error).message)}`);
  }
}

function findTableProblem({ header, rows }: Table): string | null {
  if (rows.length === 0) return 'no row follows the header. Add some, or remove balances from the network file';
  if (rows.some(unitTest(header))) return null;
  return withTokenName('the amounts need a unit. Name their column "amount (POKT)" or "amount (uPOKT)"');
}

/** A payment without a unit is in uPOKT. A balance cannot be corrected, so it must state one. */
function unitTest(header: Row): (row: Row) => boolean {
  const [amount, unit] = [findColumn(header, 'amount'), findColumn(header, 'unit')];
  const ofTitle = unitOfTitle(header.cells[amount]!);
  return ({ cells }) => Boolean(ofTitle ?? unitOfCell(cells[amount] ?? '') ?? cells[unit]);
}

function collectBalances(file: string, table: Table, context: Context): Map<string, bigint> {
  const hasUnit = unitTest(table.header);
  const balances = new Map<string, bigint>();
  const lines = new Map<string, number>();
  // A balance cannot be corrected.
  readRows(table, { ...context, isStrict: true }, ({ line, to, amount, recipient }, row) => {
    if (!hasUnit(row)) throw invalidValue('the amount needs a unit');
    const { problem, hasChecksum } = withNetworkProblem(recipient, context.known);
    if (problem?.kind === 'pool')
      throw invalidValue('this address is a pool. To fund the treasury, set treasury in the network file');
    if (lines.has(to))
      throw invalidValue(`line ${lines.get(to)} has the same address. Keep one row, with the whole amount`);
    if (problem !== null || !hasChecksum) context.warnings.add(`${file} line ${line}`, problem?.text ?? NO_CHECKSUM);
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

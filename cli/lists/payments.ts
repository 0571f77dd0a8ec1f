import { parseUnit, splitUnit, tokenName, type Unit, withTokenName } from '#api/text/amounts.ts';
import { type Recipient, readRecipient } from '#api/text/recipient.ts';
import { fromHex, normalizeHex } from '#chain/encoding/hex.ts';
import { isValidMemo, MAX_MEMO_BYTES } from '#chain/encoding/memo.ts';
import { NATIVE_DENOM } from '#chain/ibc/paths.ts';
import { checkPayee } from '#chain/transactions/payees.ts';
import { containsMnemonic } from '#keys/mnemonic.ts';
import { CodedError } from '#runtime/errors.ts';
import { quoted } from '../terminal/columns.ts';
import { type DecimalMark, parseCellAmount, SCIENTIFIC, unitOfCell } from './amount.ts';
import {
  CONTAINS_ADDRESS,
  findColumn,
  findMemoLikeColumns,
  findPaymentTable,
  ignoredColumnsOf,
  normalizeTitle,
  RESEMBLES_ADDRESS,
  UNREADABLE,
  unitOfTitle,
} from './header.ts';
import { refuseSplitAmount } from './split-amount.ts';
import { invalidPayments, type Row, type Table, toHalfWidth } from './table.ts';

/** The journal, which is rewritten for each round, then stays within a few megabytes. */
export const MAX_PAYMENTS = 10_000;
/** Room for empty rows, and for cells of several lines. */
const MAX_LINES = 10 * MAX_PAYMENTS;
/** A mistake in a whole column would otherwise fill the screen. */
const MAX_PROBLEMS = 10;
/** What an export makes of a memo that a spreadsheet would take for a number, a date or a formula. */
const ESCAPED = /^'[^']*\d[^']*$|(?:^|;)'[\s"]*[=+\-@＝＋－＠]/;

export interface Payment {
  readonly line: number;
  /** Hex. */
  readonly to: string;
  /** uPOKT. */
  readonly amount: bigint;
  /** Empty if there is none. */
  readonly memo: string;
}

/** A row, with what only its text shows. */
export interface ListedPayment extends Payment {
  readonly recipient: Recipient;
  /** The address as it is written, if that is in hex. */
  readonly typedHex: string | undefined;
  /** The title of an ignored column in which this row seems to have a memo. */
  readonly ignoredMemoTitle: string | undefined;
}

export interface Notation {
  readonly decimalMark?: DecimalMark | undefined;
  /** Of Bech32 addresses. */
  readonly prefix: string;
  /** The addresses of keys, by their names. */
  readonly names: Pick<ReadonlyMap<string, string>, 'get'>;
}

/** Reads a list of payments. No row is skipped: it is a payment, empty, or an error. @throws PAYMENTS_INVALID */
export function parsePayments(
  text: string,
  notation: Notation,
): { payments: ListedPayment[]; ignoredColumns: string[] } {
  const table = findPaymentTable(text, MAX_LINES);
  const { rows } = table;
  if (rows.length === 0 || rows.length > MAX_PAYMENTS)
    throw invalidPayments(`the file has ${rows.length} payments. It must have 1 to ${MAX_PAYMENTS}`);
  const payments: ListedPayment[] = [];
  readRows(table, notation, (payment) => payments.push(payment));
  return { payments, ignoredColumns: ignoredColumnsOf(table) };
}

/**
 * Reads every row, and then reports the problems together.
 * @param take gets each valid row, and may refuse it with a CodedError
 * @throws PAYMENTS_INVALID
 */
export function readRows(table: Table, notation: Notation, take: (payment: ListedPayment) => void): void {
  const parseRow = rowParser(table, notation);
  const problems: string[] = [];
  let count = 0;
  for (const row of table.rows) {
    try {
      take(parseRow(row));
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      if (count++ < MAX_PROBLEMS) problems.push(`line ${row.line}: ${error.message}`);
    }
  }
  if (count > MAX_PROBLEMS) problems.push(`and ${count - MAX_PROBLEMS} more`);
  if (count > 0) throw invalidPayments(problems.join('; '));
}

function rowParser(
  { header, rows, separator, hasUnreadableText }: Table,
  notation: Notation,
): (row: Row) => ListedPayment {
  const { decimalMark } = notation;
  const amountColumn = findColumn(header, 'amount');
  const columns = [amountColumn, ...(['address', 'memo', 'unit'] as const).map((name) => findColumn(header, name))];
  const titleUnit = unitOfTitle(header.cells[amountColumn]!);
  const hasOwnUnit = ({ cells }: Row) => splitUnit(toHalfWidth(cells[amountColumn] ?? '')).unit || cells[columns[3]!];
  if (titleUnit === undefined && !rows.some(hasOwnUnit)) {
    const fix = withTokenName('Name their column "amount (POKT)" or "amount (uPOKT)"');
    throw invalidPayments(`line ${header.line}: the amounts need a unit. ${fix}`);
  }
  // A part of the amount in the column of the addresses would not pass for an address.
  const maySplit = separator === ',' && findColumn(header, 'address') !== amountColumn + 1;
  const memoLike = findMemoLikeColumns(header);
  return (row) => {
    const { line, cells } = row;
    const [written = '', address = '', memo = '', ownUnit = ''] = columns.map((column) => cells[column]);
    const amount = toHalfWidth(written);
    const recipient = parseRecipient(address, notation);
    const to = recipient.address;
    checkPayee(fromHex(to));
    if (cells.some((cell, column) => cell !== '' && column > amountColumn && !header.cells[column]))
      throw invalidPayments('a cell has no column title. Put a value that contains the separator in double quotes');
    if (cells.some((cell) => cell.includes('\n') && CONTAINS_ADDRESS.test(cell)))
      throw invalidPayments('a quoted cell seems to contain other rows. Check its double quotes');
    if (maySplit) refuseSplitAmount(row, amountColumn, { unit: titleUnit, decimalMark, width: header.cells.length });
    if (hasUnreadableText && /\P{ASCII}/u.test(written + ownUnit + memo)) throw invalidPayments(UNREADABLE);
    const unit = unitOfRow(ownUnit, amount, titleUnit);
    checkMemo(memo);
    const ignoredMemo = cells.findIndex((cell, column) => memoLike.has(column) && cell !== '' && cell !== memo);
    return {
      line,
      to,
      amount: parseCellAmount(amount, unit, decimalMark),
      memo,
      recipient,
      typedHex: normalizeHex(address) === to ? address : undefined,
      ignoredMemoTitle: header.cells[ignoredMemo],
    };
  };
}

function parseRecipient(cell: string, { prefix, names }: Notation): Recipient {
  const named = CONTAINS_ADDRESS.test(cell) ? undefined : names.get(cell);
  // A name cannot be mistyped into another address.
  if (named !== undefined) return { ...readRecipient(named, prefix), hasChecksum: true };
  if (RESEMBLES_ADDRESS.test(cell) || SCIENTIFIC.test(cell)) return readRecipient(cell, prefix);
  throw invalidPayments(
    "this row has no address and no key's name, so it is not a payment. If it is a total or a note, remove it",
  );
}

/** The unit of a bare amount. A column of units must agree with the amount's own, and else with the title's. */
function unitOfRow(stated: string, amount: string, titleUnit: Unit | undefined): Unit | undefined {
  if (stated === '') return titleUnit;
  const [name, own] = [normalizeTitle(stated), unitOfCell(amount)];
  // Exports have this identifier on every network.
  const unit = parseUnit(name) ?? (name === NATIVE_DENOM ? 'upokt' : undefined);
  const problem = `the unit is "${stated.slice(0, 60)}", but`;
  if (unit === undefined) throw invalidPayments(`${problem} this network's token is ${tokenName()}`);
  const other = own ?? titleUnit ?? unit;
  if (other === unit) return unit;
  const place = own === undefined ? 'the title of the amounts means' : 'the amount is in';
  throw invalidPayments(`${problem} ${place} ${other.replace('pokt', tokenName().toLowerCase())}`);
}

function checkMemo(memo: string): void {
  if (containsMnemonic(memo)) throw invalidPayments('the memo looks like a mnemonic, and would be public. Remove it');
  if (!isValidMemo(memo))
    throw invalidPayments(`a memo must be at most ${MAX_MEMO_BYTES} bytes of UTF-8, without control characters`);
  if (ESCAPED.test(memo))
    throw invalidPayments(
      `the memo ${quoted(memo)} has an apostrophe that an export adds for spreadsheets. Remove it, or it would be sent too`,
    );
  if (SCIENTIFIC.test(memo))
    throw invalidPayments(`the memo ${memo} may have lost digits. Format the column as text, and enter it again`);
}

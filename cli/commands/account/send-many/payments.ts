import { normalizeAddress } from '../../../../actors/pocket/chain/encoding/address-text.ts';
import { fromHex } from '../../../../actors/pocket/chain/encoding/hex.ts';
import { isValidMemo, MAX_MEMO_BYTES } from '../../../../actors/pocket/chain/encoding/memo.ts';
import { checkPayee } from '../../../../actors/pocket/chain/transactions/payees.ts';
import { containsMnemonic } from '../../../../actors/pocket/keys/mnemonic.ts';
import { CodedError } from '../../../../runtime/errors.ts';
import { quoted } from '../../../terminal/columns.ts';
import { type DecimalMark, parseCellAmount, SCIENTIFIC, type Unit, unitOfCell } from './amount.ts';
import { findTable, guessTitles, invalidPayments, type Row, type Table } from './table.ts';

/** The journal, which is rewritten for each round, then stays within a few megabytes. */
export const MAX_PAYMENTS = 10_000;
/** A mistake in a whole column would otherwise fill the screen. */
const MAX_PROBLEMS = 10;
const MAX_TITLES_LENGTH = 200;

/** The titles of the columns, after `normalizeTitle`. */
const COLUMNS = {
  address: /^(?:address|(?:to|recipient)(?:address)?)$/,
  amount: /^(?:amount|(?:amount(?:in)?)?u?pokt)$/,
  memo: /^(?:memo|tag)$/,
  unit: /^(?:unit|denom|currency|token|asset)$/,
} as const;
const CONTAINS_ADDRESS = /\b(?:(?:0x)?[0-9a-f]{40}|[a-z]{2,16}1[0-9a-z]{38})\b/i;

export interface Payment {
  readonly line: number;
  /** Hex. */
  readonly to: string;
  /** uPOKT. */
  readonly amount: bigint;
  /** Empty if there is none. */
  readonly memo: string;
}

/** One amount that a comma has split into two cells. A memo that repeats the amount in POKT is not. */
const SPLIT_AMOUNT = /^\d{1,3},\d{3}(?:\.\d+)?$|^(?!(\d+)000000,\1\D)(?:[\d.]+,\d+|\d{1,3},\d{3}\.\d+)\s?[uµ]?pokt$/i;

/** A mistyped address still has a longer word than any label. */
const RESEMBLES_ADDRESS = /\w{20}/;

export interface Notation {
  /** Of Bech32 addresses. */
  readonly prefix: string;
  /** The addresses of keys, by their names. */
  readonly names?: ReadonlyMap<string, string>;
  readonly decimalMark?: DecimalMark | undefined;
}

/** Reads a list of payments. No row is skipped: it is a payment, empty, or an error. @throws PAYMENTS_INVALID */
export function parsePayments(text: string, notation: Notation): { payments: Payment[]; ignoredColumns: string[] } {
  const table = findPaymentTable(text);
  const { rows } = table;
  if (rows.length === 0 || rows.length > MAX_PAYMENTS)
    throw invalidPayments(`the file has ${rows.length} payments. It must have 1 to ${MAX_PAYMENTS}`);
  const parseRow = rowParser(table, notation);
  const problems: string[] = [];
  const payments = rows.flatMap((row) => {
    try {
      return parseRow(row);
    } catch (error) {
      if (!(error instanceof CodedError)) throw error;
      problems.push(`line ${row.line}: ${error.message}`);
      return [];
    }
  });
  const more = problems.length > MAX_PROBLEMS ? `; and ${problems.length - MAX_PROBLEMS} more` : '';
  if (problems.length > 0) throw invalidPayments(problems.slice(0, MAX_PROBLEMS).join('; ') + more);
  return { payments, ignoredColumns: ignoredColumnsOf(table) };
}

/** @throws PAYMENTS_INVALID */
export function findPaymentTable(text: string): Table {
  const table = findTable(text, isHeader);
  if (table === null || !isHeader(table.header.cells)) throw missingHeader(text);
  const { title, separator } = table;
  const stray = title.findIndex((line) => CONTAINS_ADDRESS.test(line) && line.split(separator).filter(Boolean)[1]);
  if (stray >= 0) throw invalidPayments(`line ${stray + 1}: an address is above the header. Move or remove the row`);
  return table;
}

function missingHeader(text: string): CodedError {
  // A file that was passed by mistake may hold a key, which must not be quoted.
  const titles = guessTitles(text, (line) => RESEMBLES_ADDRESS.test(line) || containsMnemonic(line));
  const list = titles.map(quoted).join(', ');
  const shown = list.length > MAX_TITLES_LENGTH ? `${list.slice(0, MAX_TITLES_LENGTH)}…` : list;
  const problem =
    list === '' ? 'the file has no header' : `found the titles ${shown}, but no header with both required columns`;
  return invalidPayments(`${problem}. Name the columns "address" and "amount", or "amount (POKT)"`);
}

export function ignoredColumnsOf({ header }: Table): string[] {
  const isUsed = (cell: string) => Object.values(COLUMNS).some((titles) => titles.test(normalizeTitle(cell)));
  return header.cells.filter((cell) => cell !== '' && !isUsed(cell));
}

export function totalOf(payments: readonly Payment[]): bigint {
  return payments.reduce((sum, { amount }) => sum + amount, 0n);
}

/** Only punctuation is dropped: an unknown character may be part of a unit. */
function normalizeTitle(cell: string): string {
  return cell
    .replace(/[µμ]/g, 'u')
    .toLowerCase()
    .replace(/[\s"()[\]_:-]/g, '');
}

function isHeader(cells: readonly string[]): boolean {
  return [COLUMNS.address, COLUMNS.amount].every((titles) => cells.some((cell) => titles.test(normalizeTitle(cell))));
}

/** -1 if there is no such column. */
export function findColumn({ line, cells }: Row, name: keyof typeof COLUMNS): number {
  const [first, second] = cells.filter((cell) => COLUMNS[name].test(normalizeTitle(cell)));
  if (second === undefined) return first === undefined ? -1 : cells.indexOf(first);
  throw invalidPayments(`line ${line}: both "${first}" and "${second}" could be the ${name}. Rename one`);
}

export function rowParser({ header, separator }: Table, notation: Notation): (row: Row) => Payment {
  const { decimalMark } = notation;
  const amountColumn = findColumn(header, 'amount');
  const columns = [amountColumn, ...(['address', 'memo', 'unit'] as const).map((name) => findColumn(header, name))];
  const unit = /(?<!u)pokt/.test(normalizeTitle(header.cells[amountColumn]!)) ? 'pokt' : 'upokt';
  return ({ line, cells }) => {
    const [amount = '', address = '', memo = '', ownUnit = ''] = columns.map((column) => cells[column]);
    const to = parseRecipient(address, notation);
    checkPayee(fromHex(to));
    if (cells.some((cell, column) => cell !== '' && column > amountColumn && !header.cells[column]))
      throw invalidPayments('a cell has no column title. Put a value that contains the separator in double quotes');
    if (cells.some((cell) => cell.includes('\n') && CONTAINS_ADDRESS.test(cell)))
      throw invalidPayments('a quoted cell seems to contain other rows. Check its double quotes');
    const withNext = `${amount},${cells[amountColumn + 1]}`;
    if (separator === ',' && decimalMark === undefined && SPLIT_AMOUNT.test(withNext))
      throw invalidPayments(`${withNext} may be one amount. Remove its comma, or pass --decimal-mark for two cells`);
    checkUnit(ownUnit, amount, unit);
    if ((amount + memo).includes('\ufffd'))
      throw invalidPayments('a character cannot be read. Save the file as UTF-8, or pass --encoding');
    checkMemo(memo);
    return { line, to, amount: parseCellAmount(amount, unit, decimalMark), memo };
  };
}

function parseRecipient(cell: string, { prefix, names }: Notation): string {
  const named = CONTAINS_ADDRESS.test(cell) ? undefined : names?.get(cell);
  if (named !== undefined) return named;
  if (RESEMBLES_ADDRESS.test(cell) || SCIENTIFIC.test(cell)) return normalizeAddress(cell, prefix);
  const lacking = names === undefined ? 'no address' : "no address and no key's name";
  throw invalidPayments(`this row has ${lacking}, so it is not a payment. If it is a total or a note, remove it`);
}

/** A column of units must agree with how the amount is read. */
function checkUnit(stated: string, amount: string, columnUnit: Unit): void {
  const own = unitOfCell(amount);
  if (stated === '' || normalizeTitle(stated) === (own ?? columnUnit)) return;
  const other = own === undefined ? `the title of the amounts means ${columnUnit}` : `the amount is in ${own}`;
  throw invalidPayments(`the unit is "${stated.slice(0, 60)}", but ${other}`);
}

function checkMemo(memo: string): void {
  if (containsMnemonic(memo)) throw invalidPayments('the memo looks like a mnemonic, and would be public. Remove it');
  if (!isValidMemo(memo))
    throw invalidPayments(`a memo must be at most ${MAX_MEMO_BYTES} bytes of UTF-8, without control characters`);
  if (SCIENTIFIC.test(memo))
    throw invalidPayments(`the memo ${memo} may have lost digits. Format the column as text, and enter it again`);
}

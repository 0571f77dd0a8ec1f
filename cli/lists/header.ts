import { parseUnit, tokenName, type Unit } from '#api/text/amounts.ts';
import { containsMnemonic } from '#keys/mnemonic.ts';
import type { CodedError } from '#runtime/errors.ts';
import { HAS_ZERO_BYTE } from '#runtime/formats/text.ts';
import { quoted } from '../terminal/columns.ts';
import { findTable, guessTitles, invalidPayments, type Row, splitLines, type Table, toHalfWidth } from './table.ts';

/** Finds the header of a list, and its columns. */

const MAX_TITLES_LENGTH = 200;

/** The titles of the columns beside the amount, after `normalizeTitle`. */
const COLUMNS = {
  address: /^(?:address|(?:to|recipient)(?:address)?)$/,
  memo: /^(?:memo|tag)$/,
  unit: /^(?:unit|denom|currency|token|asset)$/,
} as const;
type Column = keyof typeof COLUMNS | 'amount';

/** What an exchange may call the memo, in a title that has a space between its words. `Percentage` and `Preference` are none. */
const LIKE_MEMO = /memo(?!r[iy])|(?<!p)referen(?!d)|(?<!hash|mon)tag(?:s|id|no)?\b|\bref\b|(?:payment|deposit) ?id\b/i;
/** A reference or a tag of this kind belongs to the payer's own books. */
const BOOKKEEPING =
  /\b(?:employee|employer|emp|staff|worker|personnel|payroll|payslip|hr|tax|paye|internal|our|department|dept|team|project|job|cost cent(?:er|re)|contract(?:or)?|vendor|supplier|timesheet|price)(?:'?s)? ?(?:ref(?:erence)?|tags?)\b/gi;
/** The titles that only an export of balance changes has. Three of them show one, even if some columns were deleted. */
const EXPORT_TITLES = ['height', 'reason', 'counterparty', 'hash', 'burned', 'cursor'];

export const UNREADABLE = 'a character cannot be read. Save the file as UTF-8, or pass --encoding';

export const CONTAINS_ADDRESS = /\b(?:(?:0x)?[0-9a-f]{40}|[a-z]{2,16}1[0-9a-z]{38})\b/i;
/** A mistyped address still has a longer word than any label. */
export const RESEMBLES_ADDRESS = /\w{20}/;

/** @throws PAYMENTS_INVALID */
export function findPaymentTable(text: string, maxLines: number): Table {
  const lines = splitLines(text, maxLines);
  const table = findTable(lines, isHeader);
  if (table === null || !isHeader(table.header.cells)) throw missingHeader(lines);
  const { title, separator, header } = table;
  if (header.cells.filter((cell) => EXPORT_TITLES.includes(normalizeTitle(cell))).length >= 3)
    throw invalidPayments(
      `line ${header.line}: the file is an export of past changes, whose "address" is the account that changed. Make a list with only the recipients, amounts and memos`,
    );
  const stray = title.findIndex((line) => CONTAINS_ADDRESS.test(line) && line.split(separator).filter(Boolean)[1]);
  if (stray >= 0) throw invalidPayments(`line ${stray + 1}: an address is above the header. Move or remove the row`);
  return table;
}

function missingHeader(lines: readonly string[]): CodedError {
  if (lines[0]!.includes('\0')) return invalidPayments(`line 1 ${HAS_ZERO_BYTE}`);
  // A file that was passed by mistake may hold a key, which must not be quoted.
  const titles = guessTitles(lines, (line) => RESEMBLES_ADDRESS.test(line) || containsMnemonic(line));
  if (titles.some((title) => title.includes('\ufffd'))) return invalidPayments(`in the header, ${UNREADABLE}`);
  const list = titles.map(quoted).join(', ');
  const shown = list.length > MAX_TITLES_LENGTH ? `${list.slice(0, MAX_TITLES_LENGTH)}…` : list;
  const problem =
    list === '' ? 'the file has no header' : `found the titles ${shown}, but no header with both required columns`;
  return invalidPayments(`${problem}. Name the columns "address" and "amount (${tokenName()})"`);
}

export function ignoredColumnsOf({ header }: Table): string[] {
  return header.cells.filter((cell) => cell !== '' && columnOf(cell) === undefined);
}

/** The positions of the ignored columns whose titles suggest a memo. */
export function findMemoLikeColumns({ cells }: Row): Set<number> {
  const wordsOf = (title: string): string => toHalfWidth(title).replace(/[_-]|(?<=[a-z])(?=[A-Z])/g, ' ');
  return new Set(
    cells.flatMap((cell, index) =>
      columnOf(cell) === undefined && LIKE_MEMO.test(wordsOf(cell).replace(BOOKKEEPING, '')) ? index : [],
    ),
  );
}

/** Only punctuation is dropped: an unknown character may be part of a unit. */
export function normalizeTitle(cell: string): string {
  return toHalfWidth(cell)
    .replace(/[µμ]/g, 'u')
    .toLowerCase()
    .replace(/[\s"()[\]_:-]/g, '');
}

/** The unit in a title such as "amount (POKT)", "amount in uPOKT" or "POKT". */
export function unitOfTitle(cell: string): Unit | undefined {
  const title = normalizeTitle(cell);
  return parseUnit(title.replace(/^amount/, '')) ?? parseUnit(title.replace(/^amountin/, ''));
}

/** A token may be called TOKEN or TAG, so the fixed titles come first. */
function columnOf(cell: string): Column | undefined {
  const title = normalizeTitle(cell);
  const fixed = (['address', 'memo', 'unit'] as const).find((name) => COLUMNS[name].test(title));
  return fixed ?? (title === 'amount' || unitOfTitle(cell) ? 'amount' : undefined);
}

function isHeader(cells: readonly string[]): boolean {
  const columns = cells.map(columnOf);
  return columns.includes('address') && columns.includes('amount');
}

/** -1 if there is no such column. */
export function findColumn({ line, cells }: Row, name: Column): number {
  const [first, second] = cells.filter((cell) => columnOf(cell) === name);
  if (second === undefined) return first === undefined ? -1 : cells.indexOf(first);
  throw invalidPayments(`line ${line}: both "${first}" and "${second}" could be the ${name}. Rename one`);
}

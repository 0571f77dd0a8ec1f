import { type CastingFunction, CsvError, parse } from 'csv-parse/sync';
import { CodedError } from '#runtime/errors.ts';
import { decodeUnchecked } from '#runtime/formats/text.ts';
import { readBytes, type UserFile } from '#runtime/io/files/file.ts';
import { openForReading } from '#runtime/io/files/open-for-reading.ts';

/** Splits a CSV file into rows, whatever its encoding, separator and line ending. */

const SEPARATORS = [',', ';', '\t', '|'];
/** A program that translates line ends twice writes CR CR LF. */
const LINE_END = /\r{0,2}\n|\r/;
const BLANK = new Set([...SEPARATORS, ' ', '\r', '\n']);
/** Twice the longest cell of a spreadsheet, and four times its columns. */
const MAX_LINE_CHARACTERS = 65_536;
/** The header is searched in this many lines. */
const MAX_TITLE_LINES = 50;

export interface Row {
  /** The line of the file on which it begins, from 1. */
  readonly line: number;
  readonly cells: readonly string[];
  /** The cells that were in double quotes. */
  readonly quotedColumns: readonly number[];
}

export interface Table {
  readonly separator: string;
  /** The lines above the header. */
  readonly title: readonly string[];
  readonly header: Row;
  /** Without empty ones. */
  readonly rows: readonly Row[];
  /** Some bytes could not be decoded. The encoding is then unknown, and only ASCII can be trusted. */
  readonly hasUnreadableText: boolean;
}

export function invalidPayments(message: string): CodedError {
  return new CodedError('PAYMENTS_INVALID', message);
}

/** @throws PAYMENTS_INVALID, or the file's own code if it is too large */
export function readTableText(file: UserFile, encoding?: string): string {
  using opened = openForReading(file.name);
  return decodeTable(readBytes(opened.fd, file), encoding);
}

/** A column that is ignored, such as one of names, may be in any encoding. @throws PAYMENTS_INVALID */
export function decodeTable(bytes: Buffer, encoding?: string): string {
  if (/^(?:504b0304|d0cf11e0)/.test(bytes.toString('hex', 0, 4)))
    throw invalidPayments('the file is a workbook. Save the sheet as CSV');
  return decodeUnchecked(bytes, encoding);
}

/** Splits the text within its limits, without the empty rows at its end. @throws PAYMENTS_INVALID */
export function splitLines(text: string, maxLines: number): string[] {
  let end = text.length;
  while (end > 0 && BLANK.has(text[end - 1]!)) end--;
  while (end < text.length && !'\r\n'.includes(text[end]!)) end++;
  const lines = text.slice(0, end).split(LINE_END, maxLines + 1);
  if (lines.length > maxLines)
    throw invalidPayments(`line ${lines.length}: the file can have at most ${maxLines} lines`);
  const long = lines.findIndex((line) => line.length > MAX_LINE_CHARACTERS);
  if (long >= 0) throw invalidPayments(`line ${long + 1}: a line can have at most ${MAX_LINE_CHARACTERS} characters`);
  return lines;
}

/** The header decides the separator. Null if there is none. @throws PAYMENTS_INVALID */
export function findTable(lines: readonly string[], isHeader: (cells: readonly string[]) => boolean): Table | null {
  for (const [index, line] of lines.slice(0, MAX_TITLE_LINES).entries()) {
    const separator = SEPARATORS.find((one) => isHeader(line.split(one)));
    if (separator === undefined) continue;
    const [header, ...rows] = splitRows(lines.slice(index).join('\n'), separator, index);
    const hasUnreadableText = lines.some((one) => one.includes('\ufffd'));
    return { separator, title: lines.slice(0, index), header: header!, rows, hasUnreadableText };
  }
  return null;
}

/** What was probably meant as the header: the first of the widest lines above the data. Empty if none has two cells. */
export function guessTitles(lines: readonly string[], isData: (line: string) => boolean): string[] {
  let titles: string[] = [];
  for (const line of lines.slice(0, MAX_TITLE_LINES)) {
    if (isData(line)) break;
    for (const separator of SEPARATORS) {
      const cells = line.split(separator).flatMap((cell) => cell.replaceAll('"', '').trim() || []);
      if (cells.length > Math.max(1, titles.length)) titles = cells;
    }
  }
  return titles;
}

function splitRows(text: string, delimiter: string, linesAbove: number): Row[] {
  const rows: Row[] = [];
  let line = linesAbove + 1;
  let quotedColumns: number[] = [];
  const noteQuotes: CastingFunction = (cell, { quoting, index }) => {
    if (quoting) quotedColumns.push(index);
    return cell;
  };
  try {
    parse(text, {
      delimiter,
      relax_column_count: true,
      relax_quotes: true,
      // With tabs, trimming would drop empty cells.
      trim: delimiter !== '\t',
      // A call for each cell is slow, and most long lists have no quotes.
      cast: text.includes('"') && noteQuotes,
      on_record(record: string[], { lines }) {
        const cells = record.map((cell) => cell.trim());
        if (cells.some((cell) => cell !== '')) rows.push({ line, cells, quotedColumns });
        quotedColumns = [];
        line = linesAbove + lines + 1;
        return null;
      },
    });
  } catch (error) {
    if (!(error instanceof CsvError)) throw error;
    throw invalidPayments(`line ${line}: a cell begins with a double quote, but does not end with one`);
  }
  return rows;
}

/** East Asian keyboards type digits and brackets in their full-width forms. */
export function toHalfWidth(cell: string): string {
  return cell.replace(/[\uff01-\uff5e]/g, (character) => character.normalize('NFKC'));
}

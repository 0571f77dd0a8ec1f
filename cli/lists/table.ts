import { closeSync, openSync } from 'node:fs';
import { type CastingFunction, CsvError, parse } from 'csv-parse/sync';
import { CodedError } from '../../runtime/errors.ts';
import { decodeText } from '../../runtime/formats/text.ts';
import { readBytes, type UserFile } from '../../runtime/io/files/file.ts';

/** Splits a CSV file into rows, whatever its encoding, separator and line ending. */

const SEPARATORS = [',', ';', '\t', '|'];
const LINE_END = /\r*\n|\r/;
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
}

export function invalidPayments(message: string): CodedError {
  return new CodedError('PAYMENTS_INVALID', message);
}

/** @throws PAYMENTS_INVALID, or the file's own code if it is too large */
export function readTableText(file: UserFile, encoding?: string): string {
  const fd = openSync(file.name, 'r');
  try {
    return decodeTable(readBytes(fd, file), encoding);
  } finally {
    closeSync(fd);
  }
}

/** In a file of unknown encoding, U+FFFD replaces every byte outside ASCII. @throws PAYMENTS_INVALID */
export function decodeTable(bytes: Buffer, encoding?: string): string {
  if (/^(?:504b0304|d0cf11e0)/.test(bytes.toString('hex', 0, 4)))
    throw invalidPayments('the file is a workbook. Save the sheet as CSV');
  if (encoding !== undefined) return new TextDecoder(encoding).decode(bytes);
  try {
    return decodeText(bytes, { name: 'the file', code: 'PAYMENTS_INVALID' });
  } catch {
    return bytes.toString('latin1').replace(/[\x80-\xff]/g, '\ufffd');
  }
}

/** The header decides the separator. Null if there is none. @throws PAYMENTS_INVALID */
export function findTable(text: string, isHeader: (cells: readonly string[]) => boolean): Table | null {
  const lines = text.split(LINE_END);
  for (const [index, line] of lines.slice(0, MAX_TITLE_LINES).entries()) {
    const separator = SEPARATORS.find((one) => isHeader(line.split(one)));
    if (separator === undefined) continue;
    const [header, ...rows] = splitRows(lines.slice(index).join('\n'), separator, index);
    return { separator, title: lines.slice(0, index), header: header!, rows };
  }
  return null;
}

/** What was probably meant as the header: the first of the widest lines above the data. Empty if none has two cells. */
export function guessTitles(text: string, isData: (line: string) => boolean): string[] {
  let titles: string[] = [];
  for (const line of text.split(LINE_END, MAX_TITLE_LINES)) {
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

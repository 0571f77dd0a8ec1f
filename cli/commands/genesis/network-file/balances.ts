import { closeSync, openSync } from 'node:fs';
import { toHex } from '../../../../actors/pocket/chain/encoding/hex.ts';
import { IBC_POOLS } from '../../../../actors/pocket/chain/state/pools.ts';
import { CodedError, hasCode, toErrorRecord } from '../../../../runtime/errors.ts';
import { readBytes } from '../../../../runtime/io/files/file.ts';
import { note } from '../../../terminal/terminal.ts';
import { unitOfCell } from '../../account/send-many/amount.ts';
import {
  findColumn,
  findPaymentTable,
  ignoredColumnsOf,
  type Notation,
  rowParser,
} from '../../account/send-many/payments.ts';
import { decodeTable, type Row, type Table } from '../../account/send-many/table.ts';
import { invalidLine, invalidValue } from './field.ts';

/** All rows are in memory at once. */
const MAX_LINES = 2_000_000;
const MAX_FILE_BYTES = 256 * 1024 * 1024;

/** Reads the uPOKT of each hex address from a file in the format of `account send-many`. @throws NETWORK_FILE_INVALID */
export function readBalances(file: string, notation: Notation): Map<string, bigint> {
  try {
    const table = findPaymentTable(readTableText(file));
    const ignored = ignoredColumnsOf(table);
    if (ignored.length > 0) note(`${file}: these columns are ignored: ${ignored.join(', ')}`);
    return collectBalances(file, table, notation);
  } catch (error) {
    throw hasCode(error, 'PAYMENTS_INVALID') ? invalidValue(`${file}: ${toErrorRecord(error).message}`) : error;
  }
}

function readTableText(name: string): string {
  const fd = openSync(name, 'r');
  try {
    const text = decodeTable(readBytes(fd, { name, code: 'NETWORK_FILE_INVALID', maxBytes: MAX_FILE_BYTES }));
    if (text.trimEnd().split(/\r*\n|\r/, MAX_LINES + 1).length <= MAX_LINES) return text;
    throw invalidLine(name, MAX_LINES + 1, `the file can have at most ${MAX_LINES} lines`);
  } finally {
    closeSync(fd);
  }
}

function collectBalances(file: string, table: Table, notation: Notation): Map<string, bigint> {
  const { header, rows } = table;
  const column = findColumn(header, 'amount');
  if (!/pokt/i.test(header.cells[column]!) && !rows.every(({ cells }) => unitOfCell(cells[column] ?? '')))
    throw invalidLine(
      file,
      header.line,
      'the amounts need a unit. Name their column "amount (POKT)" or "amount (uPOKT)"',
    );
  if (rows.length === 0)
    throw invalidLine(
      file,
      header.line,
      'no row follows the header. Add some, or remove balances from the network file',
    );
  const pools = new Set(IBC_POOLS.map(({ address }) => toHex(address)));
  const parseRow = rowParser(table, notation);
  const balances = new Map<string, bigint>();
  const add = (row: Row): void => {
    if (mayBeSplit(row, column, table))
      throw invalidValue(
        `${amountWithNext(row, column)} may be one amount. Put it in double quotes, or make the amounts the last column`,
      );
    const { to, amount } = parseRow(row);
    if (pools.has(to))
      throw invalidValue('this address is a pool. To fund the treasury, set treasury in the network file');
    if (balances.has(to)) {
      const first = rows[[...balances.keys()].indexOf(to)]!;
      throw invalidValue(`line ${first.line} has the same address. Keep one row, with the whole amount`);
    }
    balances.set(to, amount);
  };
  for (const row of rows) {
    try {
      add(row);
    } catch (error) {
      throw error instanceof CodedError ? invalidLine(file, row.line, withoutOptions(error.message)) : error;
    }
  }
  return balances;
}

/** True if an unquoted comma may have moved a part of the amount into the next column. */
function mayBeSplit(row: Row, column: number, { separator }: Table): boolean {
  return separator === ',' && /^[\d.'’\s]+,[\d.]+(?:\s?[uµ]?pokt)?$/i.test(amountWithNext(row, column));
}

function amountWithNext({ cells }: Row, column: number): string {
  return cells.slice(column, column + 2).join(',');
}

/** The network file has everything that the hash depends on, so the options of `send-many` do not exist here. */
function withoutOptions(message: string): string {
  return message
    .replace(/Pass --decimal-mark.*/, 'Add "decimal_mark: point" or "decimal_mark: comma" to the network file')
    .replace(', or pass --encoding', '');
}

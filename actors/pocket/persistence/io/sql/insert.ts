import { toHex } from '../../../chain/encoding/hex.ts';
import type { Transaction } from '../database.ts';
import { type ColumnValue, type CopyTarget, copyRows, formatColumns } from './copy.ts';
import { Statement } from './statement.ts';

/** From this many rows on, the per-row savings of COPY outweigh its three round trips. */
const COPIED_ROWS = 128;

/** Rows for one table. */
export interface TableRows {
  readonly target: CopyTarget;
  readonly rows: readonly (readonly ColumnValue[])[];
}

/** Writes rows inside a transaction. Tables with few new rows, the usual case, share one statement. */
export async function insertRows(tx: Transaction, tables: readonly TableRows[]): Promise<void> {
  for (const { target, rows } of tables) if (rows.length >= COPIED_ROWS) await copyRows(tx, target, rows);
  const few = tables.filter(({ rows }) => rows.length > 0 && rows.length < COPIED_ROWS);
  if (few.length === 0) return;
  const statement = new Statement();
  addRows(statement, few);
  await statement.run(tx());
}

/** Adds an insert for each table that has rows. */
export function addRows(statement: Statement, tables: readonly TableRows[]): void {
  for (const table of tables) {
    if (table.rows.length === 0) continue;
    const columns = Object.entries(table.target.columns);
    const given = columns.map(([name, type]) => `"${name}" ${type === 'json' ? 'text' : type}`);
    const values = columns.map(([name, type]) => `"${name}"::${type}`);
    statement.add(`insert into "${table.target.table}" (${formatColumns(table.target)}) select ${values.join(', ')}
      from gate, json_to_recordset(${statement.value(jsonOf(table), 'json')}) as given (${given.join(', ')})`);
  }
}

function jsonOf({ target, rows }: TableRows): string {
  const names = Object.keys(target.columns);
  const records: Record<string, unknown>[] = [];
  for (const row of rows) {
    const record: Record<string, unknown> = {};
    for (const [index, name] of names.entries()) record[name] = jsonValue(row[index] ?? null);
    records.push(record);
  }
  return JSON.stringify(records);
}

function jsonValue(value: ColumnValue): unknown {
  if (value instanceof Uint8Array) return `\\x${toHex(value)}`;
  if (typeof value === 'bigint') return String(value);
  // Replace lone surrogates, as COPY does. The server rejects them in JSON.
  if (typeof value === 'string') return value.toWellFormed();
  return Array.isArray(value) ? value.map(jsonValue) : value;
}

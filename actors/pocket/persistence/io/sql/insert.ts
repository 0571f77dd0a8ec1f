import type { Transaction } from '../database.ts';
import { type ColumnValue, type CopyTarget, copyRows, formatColumns } from './copy.ts';
import { Statement } from './statement.ts';

/** From this many rows on, the per-row savings of COPY outweigh its two round trips. */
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

/** Adds an insert for each table that has rows. They travel as JSON, and their bytes in one binary value beside it. */
export function addRows(statement: Statement, tables: readonly TableRows[]): void {
  for (const table of tables) {
    if (table.rows.length === 0) continue;
    const { json, bytes } = encodeRows(table);
    const given: string[] = [];
    const values: string[] = [];
    let packed: string | undefined;
    for (const [name, type] of Object.entries(table.target.columns)) {
      if (type === 'bytea') {
        packed ??= statement.value(bytes, 'bytea');
        given.push(`"${name}" int4[]`);
        values.push(`substr(${packed}, "${name}"[1], "${name}"[2])`);
      } else {
        given.push(`"${name}" ${type === 'json' ? 'text' : type}`);
        values.push(`"${name}"::${type}`);
      }
    }
    statement.add(`insert into "${table.target.table}" (${formatColumns(table.target)}) select ${values.join(', ')}
      from gate, json_to_recordset(${statement.value(json, 'json')}) as given (${given.join(', ')})`);
  }
}

/** In the JSON, a byte array is its position in `bytes`, counted from 1, and its length. */
function encodeRows({ target, rows }: TableRows): { json: string; bytes: Uint8Array } {
  const names = Object.keys(target.columns);
  const records: Record<string, unknown>[] = [];
  const parts: Uint8Array[] = [];
  let position = 1;
  for (const row of rows) {
    const record: Record<string, unknown> = {};
    for (const [index, name] of names.entries()) {
      const value = row[index] ?? null;
      if (value instanceof Uint8Array) {
        record[name] = `{${position},${value.length}}`;
        parts.push(value);
        position += value.length;
      } else record[name] = jsonValue(value);
    }
    records.push(record);
  }
  return { json: JSON.stringify(records), bytes: Buffer.concat(parts) };
}

function jsonValue(value: ColumnValue): unknown {
  if (typeof value === 'function') return jsonValue(value());
  if (typeof value === 'bigint') return String(value);
  // Replace lone surrogates, as COPY does. The server rejects them in JSON.
  if (typeof value === 'string') return value.toWellFormed();
  return Array.isArray(value) ? value.map(jsonValue) : value;
}

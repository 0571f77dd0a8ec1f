import type { Sql } from './pool.ts';
import { byteaArray } from './sql/bytea.ts';

// Table `journal` holds transactions until utility has moved them to its journal file. A rollback adds rows in its own
// transaction, and releases up to 0.3.0 kept their whole journal there.

/** The largest page of `journaled`. */
const MAX_PAGE = 5_000;
/** A page ends with the transaction that reaches this size. */
const PAGE_BYTES = 8_000_000;

export async function readJournal(
  sql: Sql,
  after: bigint,
  limit: number,
): Promise<{ transactions: Uint8Array[]; last: bigint }> {
  const rows = await sql<{ id: bigint; bytes: Uint8Array }[]>`
    select id, bytes from (
      select id, bytes, sum(length(bytes)) over (order by id) - length(bytes) as bytes_before
      from journal where id > ${after} order by id limit ${Math.min(limit, MAX_PAGE)}) page
    where bytes_before < ${PAGE_BYTES} order by id`;
  return { transactions: rows.map(({ bytes }) => bytes), last: rows.at(-1)?.id ?? after };
}

export async function deleteFromJournal(sql: Sql, hashes: readonly Uint8Array[]): Promise<object> {
  await sql`delete from journal where hash = any(${byteaArray(hashes)}::text::bytea[])`;
  return {};
}

import { CodedError } from '../../../../runtime/errors.ts';
import { encodeBody, joinBlock } from '../../chain/blocks/body.ts';
import { CHANGES_OFFSET } from '../../chain/blocks/validator-changes.ts';
import { max } from '../../chain/encoding/bigint.ts';
import type { StoredTransaction } from '../core/history/transaction-pages.ts';
import type { StoredBlock, StoredHeader } from '../protocol.ts';
import { readTransactions } from './history/read-pages.ts';
import type { Sql } from './pool.ts';
import { heightAfter, readChanges } from './validator-changes/read.ts';

/** The most blocks in one reply, whatever was requested. It bounds memory use. */
const MAX_BLOCKS = 256;
/** The highest start of a range. A peer can request heights up to 2^64 - 1, but PostgreSQL stops at 2^63 - 1. */
const MAX_FIRST = 2n ** 63n - 1n - BigInt(MAX_BLOCKS);
const MAX_ANSWER_BYTES = 16_000_000;
/** The most header bytes in one reply: enough for 256 headers with certificates of 100 validators. */
const MAX_HEADER_BYTES = 4_000_000;

interface FullRow {
  height: bigint;
  header: Uint8Array;
  commit_qc: Uint8Array | null;
  transactions: number;
}

/** Hash of the committed block at a height. */
export async function readHashAt(sql: Sql, height: bigint): Promise<Uint8Array | null> {
  const [row] = await sql<{ hash: Uint8Array }[]>`select hash from block where height = ${height}`;
  return row?.hash ?? null;
}

/** The canonical bytes of a committed block, or null if it is missing or only its header is stored. */
export async function readBlock(sql: Sql, hash: Uint8Array): Promise<Uint8Array | null> {
  const [row] = await sql<FullRow[]>`
    select height, header, commit_qc, transactions from block where hash = ${hash} and transactions is not null`;
  return row === undefined ? null : assemble(row, await readTransactions(sql, row.height, row.height));
}

/** Committed blocks from a height on: as many as fit, but at least one if there is one at that height. */
export async function readBlocks(
  sql: Sql,
  range: { from: bigint; count: number; maxBytes: number },
): Promise<StoredBlock[]> {
  const first = max(range.from, 1n);
  const count = Math.min(range.count, MAX_BLOCKS);
  const maxBytes = Math.min(range.maxBytes, MAX_ANSWER_BYTES);
  if (count < 1 || first > MAX_FIRST) return [];
  const rows = await sql<FullRow[]>`
    select height, header, commit_qc, transactions from (
      select height, header, commit_qc, transactions, sum(size_bytes) over (order by height) as total
      from block where height >= ${first} and height < ${first + BigInt(count)} and transactions is not null) b
    where total <= ${maxBytes} or height = ${first}
    order by height`;
  const last = rows.at(-1);
  // Return nothing if the stored chain starts above the requested height.
  if (last === undefined || rows[0]?.height !== first) return [];
  const bodies = await readTransactions(sql, first, last.height);
  const blocks: StoredBlock[] = [];
  for (const row of rows) {
    const block = assemble(row, bodies);
    if (block === null) break;
    blocks.push({ block, commitQc: row.commit_qc ?? new Uint8Array() });
  }
  return blocks;
}

/**
 * Committed headers from a height on, each with the validators of the next height where it changes them: as many as
 * fit, but at least one if there is one at that height. If this node lacks the height, a request for several gets the
 * next header that it has. A height above CHANGES_OFFSET selects only the changes.
 */
export async function readHeaders(sql: Sql, range: { from: bigint; count: number }): Promise<StoredHeader[]> {
  const first = max(range.from, 1n);
  const count = Math.min(range.count, MAX_BLOCKS);
  if (count < 1) return [];
  if (first > CHANGES_OFFSET) return readChanges(sql, first - CHANGES_OFFSET, count);
  if (first > MAX_FIRST) return [];
  const rows = await readHeaderRange(sql, first, count);
  if (rows[0]?.height !== first) return count > 1 ? readNextKeptHeader(sql, first) : [];
  const headers: StoredHeader[] = [];
  let bytes = 0;
  for (const { height: _, ...stored } of rows) {
    bytes += stored.header.length + stored.commitQc.length + stored.validators.length;
    if (bytes > MAX_HEADER_BYTES && headers.length > 0) break;
    headers.push(stored);
  }
  return headers;
}

function readHeaderRange(sql: Sql, first: bigint, count: number) {
  return sql<(StoredHeader & { height: bigint })[]>`
    select height, header, commit_qc as "commitQc",
      coalesce((select validators from validator_change c where c.height = b.height), '') as validators
    from block b where height >= ${first} and height < ${first + BigInt(count)} order by height`;
}

/** Below the first stored header: the next change of the validator set, or else that header. */
async function readNextKeptHeader(sql: Sql, from: bigint): Promise<StoredHeader[]> {
  const kept = await sql<StoredHeader[]>`
    select header, commit_qc as "commitQc", validators from (
      (select * from validator_change where height >= ${from} order by height limit 1)
      union all select height, header, commit_qc, '' from beginning join block using (height)) kept
    where ${from} < (select height from beginning) and height <= (select height from beginning)
    order by height, length(validators) desc limit 1`;
  return [...kept];
}

/** One page of the headers that changed the validator set, from a height on, and the next height (null at the end). */
export async function readValidatorSetChanges(
  sql: Sql,
  from: bigint,
): Promise<{ headers: StoredHeader[]; next: bigint | null }> {
  const headers = await readChanges(sql, from);
  if (headers.length === 0) return { headers, next: null };
  const next = heightAfter(headers);
  const later = await sql`select from validator_change where height >= ${next} limit 1`;
  return { headers, next: later.length > 0 ? next : null };
}

/**
 * The lowest heights with a stored state and a full block (above 1 after pruning or a snapshot restore), and the height
 * of the tip.
 */
export async function readExtent(sql: Sql): Promise<{ stateFrom: bigint; blocksFrom: bigint; latest: bigint }> {
  const [row] = await sql<{ state_from: bigint; blocks_from: bigint; latest: bigint | null }[]>`
    select state_from, blocks_from, latest from v_extent`;
  return { stateFrom: row?.state_from ?? 0n, blocksFrom: row?.blocks_from ?? 0n, latest: row?.latest ?? 0n };
}

/** Null if the body was pruned after the header was read. A peer would ban this node for an incomplete block. */
function assemble(row: FullRow, bodies: ReadonlyMap<bigint, readonly StoredTransaction[]>): Uint8Array | null {
  const body = bodies.get(row.height) ?? [];
  return body.length === row.transactions ? joinBlock(row.header, encodeBody(body.map(({ bytes }) => bytes))) : null;
}

/** @throws HEIGHT_PRUNED */
export function requireUnpruned(height: bigint, stateFrom: bigint): void {
  if (height >= stateFrom) return;
  const message = `Height ${height} is pruned: this node has the state from height ${stateFrom} on. Use an archive node.`;
  throw new CodedError('HEIGHT_PRUNED', message, { height, earliest: stateFrom });
}

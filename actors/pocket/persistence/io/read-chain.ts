import { CodedError } from '../../../../runtime/errors.ts';
import { decodeHeader } from '../../chain/blocks/block.ts';
import { encodeBody, joinBlock } from '../../chain/blocks/body.ts';
import { encodeValidatorSet } from '../../chain/consensus/validators.ts';
import { equalBytes } from '../../chain/encoding/hex.ts';
import { ACTOR_VALIDATOR } from '../../chain/state/actor.ts';
import type { StoredTransaction } from '../core/history/transaction-pages.ts';
import type { ValidatorRules } from '../core/validators.ts';
import type { StoredBlock, StoredHeader } from '../protocol.ts';
import { readTransactions } from './history/read-pages.ts';
import { readValidators } from './load-state.ts';
import type { Sql } from './pool.ts';

/** The most blocks in one reply, whatever was requested. It bounds memory use. */
const MAX_BLOCKS = 256;
/** The highest start of a range. A peer can request heights up to 2^64 - 1, but PostgreSQL stops at 2^63 - 1. */
const MAX_FIRST = 2n ** 63n - 1n - BigInt(MAX_BLOCKS);
const MAX_ANSWER_BYTES = 16_000_000;
/** The most header bytes in one reply: enough for 256 headers with certificates of 100 validators. */
const MAX_HEADER_BYTES = 4_000_000;

interface StoredRow {
  height: bigint;
  header: Uint8Array;
  commit_qc: Uint8Array | null;
}

interface FullRow extends StoredRow {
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
  const first = range.from > 1n ? range.from : 1n;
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
 * Committed headers from a height on, each with the validators of the next height where it changes them: as many as fit,
 * but at least one if there is one at that height. If the height is pruned, a request for several gets the next header that was kept.
 */
export async function readHeaders(
  sql: Sql,
  range: { from: bigint; count: number },
  rules: ValidatorRules,
): Promise<StoredHeader[]> {
  const first = range.from > 1n ? range.from : 1n;
  const count = Math.min(range.count, MAX_BLOCKS);
  if (count < 1 || first > MAX_FIRST) return [];
  const rows = await sql<StoredRow[]>`
    select height, header, commit_qc from block where height >= ${first} and height < ${first + BigInt(count)}
    order by height`;
  if (rows[0]?.height !== first) return count > 1 ? readNextKeptHeader(sql, first, rules) : [];
  const headers: StoredHeader[] = [];
  let bytes = 0;
  for (const row of rows) {
    const stored = await withValidators(sql, row, rules);
    bytes += stored.header.length + stored.commitQc.length + stored.validators.length;
    if (bytes > MAX_HEADER_BYTES && headers.length > 0) break;
    headers.push(stored);
  }
  return headers;
}

/** On a pruned chain, the next change of the validator set, or else the header that the chain now begins with. */
async function readNextKeptHeader(sql: Sql, from: bigint, rules: ValidatorRules): Promise<StoredHeader[]> {
  const [beginning] = await sql<StoredRow[]>`
    select height, header, commit_qc from beginning join block using (height) where pruned and height > ${from}`;
  if (beginning === undefined) return [];
  const [change] = await readKeptChanges(sql, from);
  return [change ?? (await withValidators(sql, beginning, rules))];
}

/** The validator set changes of pruned blocks. */
function readKeptChanges(sql: Sql, from: bigint): Promise<StoredHeader[]> {
  return sql<StoredHeader[]>`
    select header, commit_qc as "commitQc", validators from validator_change where height >= ${from}
    order by height limit ${MAX_CHANGES}`;
}

/** Blocks with a validator change that are examined per query. Most change only a stake or a missed-block count. */
const MAX_CHANGES = 64;

/**
 * The headers that changed the validator set, starting at a height, and the height to continue from (null at the end).
 */
export async function readValidatorSetChanges(
  sql: Sql,
  from: bigint,
  rules: ValidatorRules,
): Promise<{ headers: StoredHeader[]; next: bigint | null }> {
  const rows = await sql<StoredRow[]>`
    select height, header, commit_qc from block b
    where height >= ${from} and height > 0
      and exists (select from actor a where a.height = b.height and a.actor_type = ${ACTOR_VALIDATOR})
    order by height limit ${MAX_CHANGES}`;
  const headers: StoredHeader[] = [];
  for (const row of rows) {
    const stored = await withValidators(sql, row, rules);
    if (stored.validators.length > 0) headers.push(stored);
  }
  // Read last, in case pruning has moved changes out of the blocks meanwhile.
  const kept = await readKeptChanges(sql, from);
  if (kept.length > 0) return { headers: [...kept], next: decodeHeader(kept.at(-1)!.header).height + 1n };
  const last = rows.at(-1);
  return { headers, next: last && rows.length === MAX_CHANGES ? last.height + 1n : null };
}

/** Adds the next height's validator set to a header that changes it. */
async function withValidators(sql: Sql, row: StoredRow, rules: ValidatorRules): Promise<StoredHeader> {
  const { height, header, commit_qc } = row;
  const { valSetHash, nextValSetHash } = decodeHeader(header);
  const isChange = !equalBytes(valSetHash, nextValSetHash);
  const validators = isChange
    ? encodeValidatorSet((await readValidators(sql, height, rules)).active)
    : new Uint8Array();
  return { header, commitQc: commit_qc ?? new Uint8Array(), validators };
}

/**
 * The lowest heights with a stored state and a full block (above 1 after pruning or a snapshot restore), and the height of the
 * tip.
 */
export async function readExtent(
  sql: Sql,
): Promise<{ stateFrom: bigint; blocksFrom: bigint; latest: bigint; isPruned: boolean }> {
  const [row] = await sql<{ state_from: bigint; blocks_from: bigint; latest: bigint | null; pruned: boolean }[]>`
    select state_from, blocks_from, latest, pruned from v_retention`;
  return {
    stateFrom: row?.state_from ?? 0n,
    blocksFrom: row?.blocks_from ?? 0n,
    latest: row?.latest ?? 0n,
    isPruned: row?.pruned ?? false,
  };
}

/** Null if the body was pruned after the header was read. A peer would ban this node for an incomplete block. */
function assemble(row: FullRow, bodies: ReadonlyMap<bigint, readonly StoredTransaction[]>): Uint8Array | null {
  const body = bodies.get(row.height) ?? [];
  return body.length === row.transactions ? joinBlock(row.header, encodeBody(body.map(({ bytes }) => bytes))) : null;
}

/** @throws HEIGHT_PRUNED */
export function requireUnpruned(
  height: bigint,
  { stateFrom, isPruned }: { stateFrom: bigint; isPruned: boolean },
): void {
  if (!isPruned || height >= stateFrom) return;
  const message = `Height ${height} is pruned: this node has the state from height ${stateFrom} on. Use an archive node.`;
  throw new CodedError('HEIGHT_PRUNED', message, { height, earliest: stateFrom });
}

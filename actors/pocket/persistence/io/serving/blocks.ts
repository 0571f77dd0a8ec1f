/**
 * Reads blocks and headers for peers. A reply ends before a damaged one, because a peer would take it for a forgery. A
 * header is checked against the hash in its QC, and transactions against the header's body root. The signatures of the
 * tip's QC are not verified.
 */

import { bodyRootOf, decodeHeader } from '#chain/blocks/block.ts';
import { joinBlock } from '#chain/blocks/body.ts';
import { CHANGES_OFFSET } from '#chain/blocks/validator-changes.ts';
import { max } from '#chain/encoding/bigint.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { decodeBody, type Page } from '../../core/history/transaction-pages.ts';
import { unpackHeader } from '../../core/packed-header.ts';
import {
  type BlockRow,
  certificateOf,
  type HeaderRow,
  hasNextValidators,
  unpackRows,
} from '../../core/served-header.ts';
import type { StoredBlock, StoredHeader } from '../../protocol.ts';
import { readTransactionPages } from '../history/read-pages.ts';
import type { Sql } from '../pool.ts';
import { readExtent } from '../read-chain.ts';
import type { ServedChanges } from './changes.ts';
import type { DamageLog } from './damage-log.ts';

/** The most blocks in one reply, whatever was requested. It bounds memory use. */
const MAX_BLOCKS = 256;
/** The highest start of a range. A peer can request heights up to 2^64 - 1, but PostgreSQL stops at 2^63 - 1. */
const MAX_FIRST = 2n ** 63n - 1n - BigInt(MAX_BLOCKS);
const MAX_ANSWER_BYTES = 16_000_000;
/** The most header bytes in one reply: enough for 256 headers with certificates of 100 validators. */
const MAX_HEADER_BYTES = 4_000_000;

type Reporter = Pick<DamageLog, 'report'>;

interface BodyRow extends Pick<HeaderRow, 'height' | 'header'> {
  readonly transactions: number;
}

/** The canonical bytes of a committed block, or null if it is missing or only its header is stored. */
export async function readBlock(sql: Sql, hash: Uint8Array, damage: Reporter): Promise<Uint8Array | null> {
  const [stored] = await sql<BodyRow[]>`
    select height, header, transactions from block where hash = ${hash} and transactions is not null`;
  if (stored === undefined) return null;
  const row = { ...stored, header: unpackHeader(stored.header) };
  const pages = await readTransactionPages(sql, row.height, row.height);
  const block = equalBytes(sha256(row.header), hash) ? assemble(row, pages) : null;
  if (block === null) await reportUnlessPruned(sql, row.height, damage);
  return block;
}

/**
 * Committed blocks from a height on: as many as fit, but at least one if there is one at that height.
 * @param freshHeight a block that was just written. Followers fetch each one, and hashing it again would slow transfers
 */
export async function readBlocks(
  sql: Sql,
  range: { from: bigint; count: number; maxBytes: number },
  damage: Reporter,
  freshHeight?: bigint,
): Promise<StoredBlock[]> {
  const first = max(range.from, 1n);
  const count = Math.min(range.count, MAX_BLOCKS);
  const maxBytes = Math.min(range.maxBytes, MAX_ANSWER_BYTES);
  if (count < 1 || first > MAX_FIRST) return [];
  const end = first + BigInt(count);
  // One row more, for the QC in its header.
  const stored = await sql<(BodyRow & BlockRow & { fits: boolean })[]>`
    select height, hash, header, coalesce(commit_qc, '') as "commitQc", transactions,
      (total <= ${maxBytes} or height = ${first}) and height < ${end} as fits
    from (
      select height, hash, header, commit_qc, transactions, size_bytes, sum(size_bytes) over (order by height) as total
      from block where height between ${first} and ${end} and transactions is not null) b
    where total - size_bytes <= ${maxBytes} or height <= ${first + 1n}
    order by height`;
  const rows = unpackRows(stored).filter(({ fits }) => fits);
  const last = rows.at(-1);
  // Return nothing if the stored chain starts above the requested height.
  if (last === undefined || rows[0]?.height !== first) return [];
  const pages = await readTransactionPages(sql, first, last.height);
  const blocks: StoredBlock[] = [];
  for (const row of rows) {
    const height = first + BigInt(blocks.length);
    const commitQc = row.height === height ? certificateOf(row) : null;
    const block = commitQc && assemble(row, pages, height === freshHeight);
    if (commitQc === null || block === null) {
      await reportUnlessPruned(sql, height, damage);
      break;
    }
    blocks.push({ block, commitQc });
  }
  return blocks;
}

/**
 * Committed headers from a height on, each with the validators of the next height where it changes them: as many as
 * fit, but at least one if there is one at that height. If this node lacks the height, a request for several gets the
 * next header that it has. A height above CHANGES_OFFSET selects only the changes.
 */
export async function readHeaders(
  sql: Sql,
  range: { from: bigint; count: number },
  { damage, changes }: { readonly damage: Reporter; readonly changes: ServedChanges },
): Promise<StoredHeader[]> {
  const first = max(range.from, 1n);
  const count = Math.min(range.count, MAX_BLOCKS);
  if (count < 1) return [];
  if (first > CHANGES_OFFSET) return changes.read(sql, first - CHANGES_OFFSET, count);
  if (first > MAX_FIRST) return [];
  const rows = await readHeaderRange(sql, first, count);
  if (rows[0]?.height !== first) {
    const from = count > 1 ? await findNextKeptHeader(sql, first) : null;
    return from === null ? [] : readHeaders(sql, { from, count: 1 }, { damage, changes });
  }
  const headers: StoredHeader[] = [];
  let bytes = 0;
  for (const row of rows) {
    const { header, validators } = row;
    const height = first + BigInt(headers.length);
    const commitQc = row.height === height ? certificateOf(row) : null;
    if (commitQc === null) {
      damage.report('block', height);
      break;
    }
    if (!hasNextValidators(row)) {
      changes.report(height);
      break;
    }
    bytes += header.length + commitQc.length + validators.length;
    if (bytes > MAX_HEADER_BYTES && headers.length > 0) break;
    headers.push({ header, commitQc, validators });
  }
  return headers;
}

async function readHeaderRange(sql: Sql, first: bigint, count: number): Promise<(StoredHeader & HeaderRow)[]> {
  const end = first + BigInt(count);
  // One row more, for the QC in its header.
  const stored = await sql<(StoredHeader & BlockRow)[]>`
    select height, hash, header, coalesce(commit_qc, '') as "commitQc",
      coalesce((select validators from validator_change c where c.height = b.height), '') as validators
    from block b where height between ${first} and ${end} order by height`;
  return unpackRows(stored).filter(({ height }) => height < end);
}

/** Below the first stored header: the `from` that selects the next change of the validator set, or else that header. */
async function findNextKeptHeader(sql: Sql, from: bigint): Promise<bigint | null> {
  const [row] = await sql<{ height: bigint; hasChange: boolean }[]>`
    select height, exists (select from validator_change c where c.height between ${from} and b.height) as "hasChange"
    from beginning b where height > ${from}`;
  if (row === undefined) return null;
  return row.hasChange ? CHANGES_OFFSET + from : row.height;
}

/** Null unless the pages hold the transactions of the header, which must be intact. */
function assemble(row: BodyRow, pages: ReadonlyMap<bigint, readonly Page[]>, skipsHash = false): Uint8Array | null {
  try {
    const body = decodeBody(pages.get(row.height) ?? []);
    const isWhole = skipsHash
      ? body.starts.length === row.transactions
      : equalBytes(bodyRootOf(body), decodeHeader(row.header).bodyRoot);
    return isWhole ? joinBlock(row.header, body.bytes) : null;
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
}

/** A body can be pruned after its header was read. */
async function reportUnlessPruned(sql: Sql, height: bigint, damage: Reporter): Promise<void> {
  if (height >= (await readExtent(sql)).blocksFrom) damage.report('block', height);
}

import { decodeHeader } from '#chain/blocks/block.ts';
import { encodeValidatorSet } from '#chain/consensus/validators.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { encodeSnapshotEntry, isIbcTree } from '#chain/ibc/entries.ts';
import { encodeAccount } from '#chain/state/account.ts';
import { encodeActor } from '#chain/state/actor.ts';
import { encodeParam } from '#chain/state/params.ts';
import { isRecordTree } from '#chain/state/records.ts';
import { ACTOR_KINDS } from '#chain/state/state-values.ts';
import { SNAPSHOT_TREES, type SnapshotTree } from '#chain/sync/snapshot.ts';
import type { ParamRow } from '../../core/entries.ts';
import { ChunkCutter } from '../../core/snapshots/snapshot-chunks.ts';
import { validatorRules } from '../../core/validators.ts';
import type { AccountRow } from '../../protocol.ts';
import type { Transaction } from '../database.ts';
import { committedInWindow } from '../history/read-pages.ts';
import { readIbcEntriesAt } from '../ibc/ibc-rows.ts';
import { decodeActorRow, readActorRowsAt, readVoters } from '../load-state.ts';
import type { Sql } from '../pool.ts';
import { firstCompactHeight, readReplayGroups } from '../replay-rows.ts';
import { balancesAt, encodeBalances } from './snapshot-accounts.ts';
import { encodedRecordsAt } from './snapshot-records.ts';
import type { SnapshotStore, UnfinishedSnapshot } from './snapshot-store.ts';

/** Rows per slice of work: about 10 ms, which may delay a vote. */
const SLICE_ROWS = 2_000;
/** The most transactions that are sorted at once: about 60 MB. */
const SORTED_TRANSACTIONS = 100_000;
const KEY_PREFIXES = 2 ** 16;

export interface SnapshotRequest {
  readonly height: bigint;
  readonly genesis: Genesis;
  /** Pauses between slices of work. Rejects to abort the snapshot. */
  pause(): Promise<void>;
}

/**
 * Writes the snapshot of a height below the tip. Rows are versioned by height, so blocks can be committed meanwhile.
 * @param tx a dedicated transaction on a dedicated connection
 * @returns the total size of the chunks in bytes
 */
export async function writeSnapshot(
  tx: Transaction,
  store: Pick<SnapshotStore, 'begin'>,
  request: SnapshotRequest,
): Promise<number> {
  await tx()`set transaction isolation level repeatable read, read only`;
  await tx()`set local statement_timeout = 0`;
  await tx()`set local idle_in_transaction_session_timeout = 0`;
  const parts = await readParts(tx(), request);
  const snapshot = await store.begin(request.height);
  await writeChunks(tx, snapshot, request);
  await snapshot.finish(parts);
  return snapshot.bytes;
}

async function readParts(sql: Sql, { height, genesis }: SnapshotRequest) {
  const rows = await sql<{ header: Uint8Array }[]>`
    select header from v_blocks where height between ${height} and ${height + 1n} order by height`;
  const [header, child] = rows.map((row) => decodeHeader(row.header));
  if (rows[0] === undefined || header === undefined || child === undefined) {
    throw new Error(`block ${height} and the one after it are not both in the database`);
  }
  const voters = encodeValidatorSet(await readVoters(sql, header, validatorRules(genesis)));
  // Nodes may have committed a block with different QCs. The one in its child is the same for all.
  return { header: rows[0].header, commitQc: child.quorumCertificate, voters };
}

async function writeChunks(tx: Transaction, snapshot: UnfinishedSnapshot, request: SnapshotRequest): Promise<void> {
  const cutter = new ChunkCutter();
  for (const tree of SNAPSHOT_TREES) {
    for await (const values of valuesOf(tx(), tree, request)) {
      for (const value of values) {
        const chunk = cutter.add(tree, value);
        if (chunk !== null) await snapshot.add(chunk);
      }
      await request.pause();
      // Throws if the cursor's connection was lost.
      tx();
    }
  }
  const last = cutter.end();
  if (last !== null) await snapshot.add(last);
}

/** The values of a state trie at the height, ordered by key, in slices. */
async function* valuesOf(sql: Sql, tree: SnapshotTree, request: SnapshotRequest): AsyncGenerator<Uint8Array[]> {
  const { height } = request;
  if (tree === 'account') {
    for await (const balances of balancesAt(sql, height, request.pause)) yield encodeBalances(balances);
  } else if (tree === 'pool') {
    yield (await poolsAt(sql, height)).map(encodeAccount);
  } else if (tree === 'params') {
    yield (await paramsAt(sql, height)).map(encodeParam);
  } else if (tree === 'session' || isRecordTree(tree)) {
    yield* encodedRecordsAt(sql, tree, height);
  } else if (isIbcTree(tree)) {
    for await (const entries of readIbcEntriesAt(sql, tree, height)) yield entries.map(encodeSnapshotEntry);
  } else if (tree === 'replay') {
    for await (const rows of readReplayGroups(sql, height)) yield rows.map(({ value }) => value);
  } else if (tree === 'transactions') {
    yield* windowAt(sql, request);
  } else {
    const { type } = ACTOR_KINDS.find((kind) => kind.tree === tree)!;
    const actors = readActorRowsAt(sql, height, type).cursor(SLICE_ROWS);
    for await (const rows of actors) yield rows.map((row) => encodeActor(decodeActorRow(row)));
  }
}

export function poolsAt(sql: Sql, height: bigint): Promise<AccountRow[]> {
  return sql<AccountRow[]>`select decode(address, 'hex') as address, amount from pools_at(${height}) order by 1`;
}

export function paramsAt(sql: Sql, height: bigint): Promise<ParamRow[]> {
  return sql<ParamRow[]>`
    select name, value, height from (
      select distinct on (name) name, value, height from param where height <= ${height}
      order by name desc, height desc) latest
    order by name collate "C"`;
}

/**
 * The transactions in the trie `transactions` at a height, ordered by replay key, in slices. A large window is read
 * several times, each time for a range of the key's first two bytes that fits in memory.
 */
async function* windowAt(sql: Sql, { height, genesis, pause }: SnapshotRequest): AsyncGenerator<Uint8Array[]> {
  const range = { height, windowBlocks: genesis.txWindowBlocks, below: await firstCompactHeight(sql) };
  for (let low = 0, width = KEY_PREFIXES; low < KEY_PREFIXES; low += width) {
    let kept: { prefix: number; key: string; bytes: Uint8Array }[] = [];
    for await (const entries of committedInWindow(sql, range)) {
      for (const { replayKey, bytes } of entries) {
        const prefix = replayKey[0]! * 256 + replayKey[1]!;
        // The copy releases the page that the bytes came in.
        if (prefix >= low && prefix < low + width)
          kept.push({ prefix, key: toHex(replayKey), bytes: new Uint8Array(bytes) });
      }
      if (kept.length > SORTED_TRANSACTIONS && width > 1) {
        width /= 2;
        kept = kept.filter(({ prefix }) => prefix < low + width);
      }
      await pause();
    }
    kept.sort((a, b) => (a.key < b.key ? -1 : 1));
    for (let at = 0; at < kept.length; at += SLICE_ROWS)
      yield kept.slice(at, at + SLICE_ROWS).map(({ bytes }) => bytes);
  }
}

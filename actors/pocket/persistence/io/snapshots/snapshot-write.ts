import { decodeHeader } from '../../../chain/blocks/block.ts';
import { encodeValidatorSet } from '../../../chain/consensus/validators.ts';
import { encodeAccount } from '../../../chain/state/account.ts';
import { encodeActor } from '../../../chain/state/actor.ts';
import { encodeParam } from '../../../chain/state/params.ts';
import { isRecordTree } from '../../../chain/state/records.ts';
import { SNAPSHOT_TREES, type SnapshotTree } from '../../../chain/state/snapshot.ts';
import { ACTOR_KINDS } from '../../../chain/state/state-values.ts';
import type { ParamRow } from '../../core/entries.ts';
import { ChunkCutter } from '../../core/snapshot-chunks.ts';
import type { ValidatorRules } from '../../core/validators.ts';
import type { AccountRow } from '../../protocol.ts';
import type { Transaction } from '../database.ts';
import { decodeActorRow, readActorRowsAt, readValuesAt, readVoters } from '../load-state.ts';
import type { Sql } from '../pool.ts';
import { firstCompactHeight, readReplayGroups } from '../replay-rows.ts';
import type { SnapshotStore, UnfinishedSnapshot } from './snapshot-store.ts';

/** Rows per slice of work: about 10 ms, which may delay a vote. */
const SLICE_ROWS = 2_000;

export interface SnapshotRequest {
  readonly height: bigint;
  readonly rules: ValidatorRules;
  /** How far ahead a transaction's last height may lie. */
  readonly windowBlocks: number;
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

async function readParts(sql: Sql, { height, rules }: SnapshotRequest) {
  const rows = await sql<{ header: Uint8Array }[]>`
    select header from block where height between ${height} and ${height + 1n} order by height`;
  const [header, child] = rows.map((row) => decodeHeader(row.header));
  if (rows[0] === undefined || header === undefined || child === undefined) {
    throw new Error(`block ${height} and the one after it are not both in the database`);
  }
  const voters = encodeValidatorSet(await readVoters(sql, header, rules));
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
  if (tree === 'account' || tree === 'pool') {
    for await (const rows of balancesAt(sql, tree, height)) yield rows.map(encodeAccount);
  } else if (tree === 'params') {
    yield (await paramsAt(sql, height)).map(encodeParam);
  } else if (tree === 'session' || isRecordTree(tree)) {
    for await (const rows of readValuesAt(sql, tree, height).cursor(SLICE_ROWS)) yield rows.map(({ value }) => value);
  } else if (tree === 'replay') {
    for await (const rows of readReplayGroups(sql, height)) yield rows.map(({ value }) => value);
  } else if (tree === 'transactions') {
    for await (const rows of windowAt(sql, request, await firstCompactHeight(sql)))
      yield rows.map(({ bytes }) => bytes);
  } else {
    const { type } = ACTOR_KINDS.find((kind) => kind.tree === tree)!;
    const actors = readActorRowsAt(sql, height, type).cursor(SLICE_ROWS);
    for await (const rows of actors) yield rows.map((row) => encodeActor(decodeActorRow(row)));
  }
}

export function balancesAt(sql: Sql, table: 'account' | 'pool', height: bigint): AsyncIterable<AccountRow[]> {
  return sql<AccountRow[]>`
    select k.address, l.amount from ${sql(`${table}_latest`)} k cross join lateral (
      select b.amount from ${sql(table)} b where b.address = k.address and b.height <= ${height}
      order by b.height desc limit 1) l
    order by k.address`.cursor(SLICE_ROWS);
}

export function paramsAt(sql: Sql, height: bigint): Promise<ParamRow[]> {
  return sql<ParamRow[]>`
    select name, value, height from (
      select distinct on (name) name, value, height from param where height <= ${height}
      order by name desc, height desc) latest
    order by name collate "C"`;
}

/**
 * The replay window at a height (core/replay-window.ts): the committed transactions that must not be committed again.
 */
function windowAt(
  sql: Sql,
  { height, windowBlocks }: SnapshotRequest,
  below: bigint | null,
): AsyncIterable<{ bytes: Uint8Array }[]> {
  const last = below !== null && below <= height ? below - 1n : height;
  const from = height - BigInt(windowBlocks);
  return sql<{ bytes: Uint8Array }[]>`
    select bytes from (
      select replay_key, bytes from tx
      where height between ${from} and ${last} and valid_until_height >= ${height}
      union all
      -- Evidence has no signer, and may be valid for longer than the window.
      select replay_key, bytes from tx where signer = ''::bytea and height < ${from} and height <= ${last}
        and valid_until_height >= ${height}
      union all
      select replay_key, bytes from tx where height <= ${last} and valid_until_height = 0
      union all
      select replay_key, bytes from remembered where valid_until_height >= ${height} or valid_until_height = 0) w
    order by replay_key`.cursor(SLICE_ROWS);
}

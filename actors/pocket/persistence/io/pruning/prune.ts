import type { Logger } from 'pino';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { ACTOR_SERVICER } from '#chain/state/actor.ts';
import type { Clock } from '#runtime/clock.ts';
import type { DatabaseConfig } from '../../config.ts';
import { planRetention, type RetentionInputs, type RetentionPlan } from '../../core/retention.ts';
import { HOLDER_TABLES } from '../delegation/holder-rows.ts';
import { compactIndex } from '../history/merge.ts';
import { createPacer } from '../history/pacer.ts';
import { HISTORY_TABLES } from '../history/trim.ts';
import type { Sql } from '../pool.ts';
import { readExtent } from '../read-chain.ts';
import { isLockTimeout } from '../server/database-errors.ts';
import { SnapshotStore } from '../snapshots/snapshot-store.ts';
import { writeSnapshot } from '../snapshots/snapshot-write.ts';
import { STATE_TABLES } from '../state-tables.ts';
import { compactTable, dropUnfinishedIndexes } from './compact.ts';
import { deleteHistory } from './delete-history.ts';
import { readTableSizes, readWalBytes, sumSizes } from './disk-usage.ts';
import { withShortWal } from './limit-wal.ts';
import { awaitOpenTransactions, type Maintenance, withMaintenance } from './maintenance.ts';
import { countBlocks } from './stats.ts';
import { trimWal } from './trim-wal.ts';

/** The empty fraction from which a table is shrunk. A pruning node reuses such space, unless it is most of the file. */
const MIN_WASTE = { once: 0.2, periodic: 0.6 };
/** Two segments, the server's `min_wal_size`. */
const SMALL_WAL_BYTES = 32 * 2 ** 20;
/** The schema may also hold an operator's tables, whose rows must not be moved. */
const COMPACTED = [
  'block',
  ...HISTORY_TABLES,
  ...HOLDER_TABLES,
  'tx_row',
  'payee_row',
  ...STATE_TABLES.map(({ name }) => name),
  'ibc_key',
  'remembered',
  'remembered_page',
  'ibc_checkpoint',
  'proposal',
  'journal',
];

/** The chain to prune. */
export interface PruneTarget {
  /** `url` is never empty. */
  readonly settings: DatabaseConfig;
  readonly genesis: Genesis;
  /** The directory of the node's snapshots. */
  readonly snapshots: string;
  /** True if the server belongs to this node alone. */
  readonly isEmbedded: boolean;
}

export interface PruneRequest {
  readonly keep: bigint;
  /** A stopped node has no states to serve proofs from. */
  readonly isRunning: boolean;
}

export interface PruneOptions extends PruneRequest {
  readonly mode: keyof typeof MIN_WASTE;
  readonly clock: Clock;
  readonly log: Logger;
  /** Aborts the run. What is done by then stays done. */
  readonly signal: AbortSignal;
  onProgress(text: string): void;
}

export interface PrunePlan extends RetentionPlan {
  readonly latest: bigint;
}

export interface PruneResult extends PrunePlan {
  readonly removedTransactions: number;
  /** The height of the snapshot that was created for joining nodes, if one was needed. */
  readonly snapshot: bigint | null;
  /** False if another session kept the files from shrinking. The space is returned by a later run. */
  readonly isCompacted: boolean;
}

/** What `prune` would keep now. */
export async function planPrune(sql: Sql, target: PruneTarget, request: PruneRequest): Promise<PrunePlan> {
  const inputs = await readInputs(sql, target, request);
  return { ...planRetention(inputs), latest: inputs.latest };
}

/**
 * Deletes old history and returns its disk space. The node may be running, in this process or another. Every step is a
 * transaction that leaves a valid chain, and a repeated run finishes an interrupted one.
 * @throws PRUNE_BUSY
 */
export function prune(target: PruneTarget, options: PruneOptions): Promise<PruneResult> {
  const run = () => pruneAlone(target, options);
  return target.isEmbedded ? withShortWal({ ...target.settings, clock: options.clock }, run) : run();
}

function pruneAlone(target: PruneTarget, options: PruneOptions): Promise<PruneResult> {
  return withMaintenance({ ...options, settings: target.settings }, async (maintenance) => {
    const inputs = await readInputs(maintenance.sql, target, options);
    const store = new SnapshotStore(target.snapshots);
    const { plan, snapshot } = await planWithSnapshot(maintenance, store, { target, inputs, options });
    const removed = await countBlocks(maintenance.sql, inputs.blocksFrom, plan.blocksFrom);
    if (plan.removedBlocks > 0n) {
      await deleteHistory(maintenance, target.genesis, plan.blocksFrom - 1n, options.onProgress);
      // A peer cannot go on from a snapshot whose next block is gone.
      for (const height of store.heights) if (height < plan.blocksFrom - 1n) await store.remove(height);
    }
    const isIdle = plan.removedBlocks === 0n && options.mode === 'periodic';
    const isCompacted = isIdle || (await returnSpace(maintenance, target, options));
    return { ...plan, latest: inputs.latest, removedTransactions: removed.transactions, snapshot, isCompacted };
  });
}

async function readInputs(
  sql: Sql,
  { settings }: PruneTarget,
  { keep, isRunning }: PruneRequest,
): Promise<RetentionInputs> {
  const { latest, blocksFrom } = await readExtent(sql);
  // Sessions start on every network, but without servicers nobody has relays to claim or report.
  const [sessions] = await sql<{ oldest: bigint | null }[]>`
    select min(session_height) as oldest from v_sessions where exists (select from actor where actor_type = ${ACTOR_SERVICER})`;
  const proofHeights = isRunning ? BigInt(settings.proof_heights) : 0n;
  return { keep, latest, blocksFrom, proofHeights, oldestSession: sessions!.oldest };
}

/** Joining nodes need a snapshot among the kept blocks. If none can be made (a full disk), the newest is the limit. */
async function planWithSnapshot(
  { database }: Maintenance,
  store: SnapshotStore,
  { target, inputs, options }: { target: PruneTarget; inputs: RetentionInputs; options: PruneOptions },
): Promise<{ plan: RetentionPlan; snapshot: bigint | null }> {
  const { settings, genesis } = target;
  const { clock, log, signal } = options;
  const plan = planRetention(inputs);
  if (plan.removedBlocks === 0n || settings.snapshot_interval_blocks === 0) return { plan, snapshot: null };
  await store.list();
  const newest = store.heights.findLast((height) => height < inputs.latest) ?? 0n;
  if (newest >= plan.blocksFrom) return { plan, snapshot: null };
  // The node may be writing the snapshot of its own schedule.
  const isScheduled = (inputs.latest - 1n) % BigInt(settings.snapshot_interval_blocks) === 0n;
  const height = inputs.latest - (isScheduled ? 2n : 1n);
  options.onProgress(`creating a snapshot of height ${height} for joining nodes`);
  const pause = options.mode === 'periodic' ? createPacer(clock, () => signal.aborted) : async () => undefined;
  try {
    await database.longTransaction((tx) => writeSnapshot(tx, store, { height, genesis, pause }));
    return { plan, snapshot: height };
  } catch (error) {
    signal.throwIfAborted();
    log.warn({ err: error, height }, 'failed to create a snapshot: keeping the blocks since the last one');
    return { plan: planRetention(inputs, newest), snapshot: null };
  }
}

/** @returns false if another session was in the way */
async function returnSpace(maintenance: Maintenance, target: PruneTarget, options: PruneOptions): Promise<boolean> {
  const { sql, database } = maintenance;
  // A running node merges its index by itself, but only after its next transaction.
  await compactIndex(database);
  const isCompacted = (await awaitOpenTransactions(maintenance)) && (await compactTables(maintenance, options));
  if (!target.isEmbedded) return isCompacted;
  const limit = options.mode === 'once' ? 0 : Math.max(SMALL_WAL_BYTES, sumSizes(await readTableSizes(sql)));
  if (((await readWalBytes(sql)) ?? 0) > limit) await trimWal(sql);
  return isCompacted;
}

async function compactTables(maintenance: Maintenance, { mode, onProgress }: PruneOptions): Promise<boolean> {
  try {
    await dropUnfinishedIndexes(maintenance.sql, COMPACTED);
    for (const table of COMPACTED) await compactTable(maintenance, table, { minWaste: MIN_WASTE[mode], onProgress });
    return true;
  } catch (error) {
    if (isLockTimeout(error)) return false;
    throw error;
  }
}

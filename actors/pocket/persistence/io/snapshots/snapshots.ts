import { join } from 'node:path';
import { blockHash } from '#chain/blocks/block.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import type { RelayRules } from '#chain/relays/relay-rules.ts';
import { decodeSnapshotManifest } from '#chain/sync/snapshot.ts';
import type { HistoryPolicy } from '#chain/sync/snapshot-policy.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { SerialQueue } from '#runtime/util/serial-queue.ts';
import type { DatabaseConfig } from '../../config.ts';
import type { StoredHeader } from '../../protocol.ts';
import { type Database, LONG_ATTEMPT_MS, type Transaction } from '../database.ts';
import type { loadState } from '../load-state.ts';
import { progressLog } from '../progress-log.ts';
import { readExtent, readHashAt } from '../read-chain.ts';
import { adoptStagedChanges, stageChanges } from '../validator-changes/write.ts';
import { markJoining, readHistoryPolicy, requireReplaceable } from './history-policy.ts';
import { IncomingSnapshot } from './snapshot-incoming.ts';
import { requireBelow, restoreSnapshot } from './snapshot-restore.ts';
import { type SchedulerOptions, SnapshotScheduler } from './snapshot-scheduler.ts';
import { SnapshotStore } from './snapshot-store.ts';

/** A downloaded snapshot that fails with one of these errors is discarded. */
const PERMANENT_CODES = ['SNAPSHOT_INVALID', 'STATE_HASH_MISMATCH', 'SNAPSHOT_NOT_NEEDED', 'SNAPSHOT_FORBIDDEN'];

interface SnapshotsOptions extends Omit<SchedulerOptions, 'interval'> {
  /** `<home>/snapshots`. */
  readonly directory: string;
  readonly settings: DatabaseConfig;
  readonly relays: RelayRules | null;
  readonly database: Database;
}

/** A node's snapshots: those that it creates and serves, and the one that it is restoring. */
export class Snapshots {
  readonly #options: SnapshotsOptions;
  readonly #store: SnapshotStore;
  readonly #scheduler: SnapshotScheduler;
  readonly #incoming: IncomingSnapshot;
  /** Serializes operations on the incoming snapshot. */
  readonly #queue = new SerialQueue();
  #listedFrom = 0n;
  /** 0 until `open` has checked the snapshots. */
  #tip = 0n;
  /** Set to the first stored block while there is no snapshot that the stored blocks continue. */
  #lacksSnapshotFrom: bigint | null = null;

  constructor(options: SnapshotsOptions) {
    const { directory, settings } = options;
    this.#options = options;
    this.#store = new SnapshotStore(directory, (height, file) => this.#replace(height, file));
    this.#incoming = new IncomingSnapshot(join(directory, 'incoming'));
    this.#scheduler = new SnapshotScheduler(this.#store, { ...options, interval: settings.snapshot_interval_blocks });
  }

  /** Lists the snapshots on disk, and removes those that do not belong to this chain. */
  async open(tip: bigint, deadlineMs: number): Promise<void> {
    const { database, log } = this.#options;
    await this.#openDirectory(tip);
    for (const height of this.#store.heights) {
      if (height <= tip && (await this.#isOurs(height, deadlineMs))) continue;
      log.warn({ height, tip }, 'removing a snapshot that is damaged or does not belong to the stored chain');
      await this.#store.remove(height);
    }
    const { stateFrom, blocksFrom } = await database.run(deadlineMs, readExtent);
    this.#tip = tip;
    this.#scheduler.catchUp(tip, stateFrom);
    if (blocksFrom > 0n && this.#usableWith(blocksFrom).length === 0) this.#lacksSnapshotFrom = blocksFrom;
    this.#makeJoinable(tip);
  }

  /**
   * Without the first blocks, this node admits new ones only through a snapshot. A restore from a file or a rollback
   * may leave it none.
   */
  #makeJoinable(tip: bigint): void {
    if (this.#lacksSnapshotFrom === null || tip <= this.#lacksSnapshotFrom) return;
    this.#lacksSnapshotFrom = null;
    this.#scheduler.request(tip - 1n);
  }

  #replace(height: bigint, file: string): void {
    const { log, metrics } = this.#options;
    metrics.damaged.inc({ kind: 'snapshot' });
    log.warn({ height, file }, 'a snapshot is damaged: replacing it. Check the disk');
    if (height < this.#tip) this.#scheduler.request(height);
  }

  /** Blocks matter more than snapshots, so the node keeps running if this directory is unusable. */
  async #openDirectory(tip: bigint): Promise<void> {
    const { directory, log, metrics } = this.#options;
    try {
      await this.#store.open();
      await this.#incoming.discardUnlessAbove(tip);
    } catch (error) {
      metrics.snapshotFailures.inc();
      log.error(
        { err: error, directory },
        'snapshots are unavailable: make this directory readable and writable for the node',
      );
    }
  }

  committed(tip: bigint, isCatchingUp: boolean): void {
    this.#tip = tip;
    this.#scheduler.committed(tip, isCatchingUp);
    this.#makeJoinable(tip);
  }

  /** @param blocksFrom the first stored block. When it has moved, pruning may have replaced the snapshots. */
  async heights(blocksFrom: bigint): Promise<bigint[]> {
    if (blocksFrom !== this.#listedFrom) {
      // An unusable directory was reported at startup.
      await this.#store.list().catch(() => undefined);
      this.#listedFrom = blocksFrom;
    }
    return this.#usableWith(blocksFrom);
  }

  #usableWith(blocksFrom: bigint): bigint[] {
    return this.#store.heights.filter((height) => height + 1n >= blocksFrom);
  }

  manifest(height: bigint): Promise<Uint8Array | null> {
    return this.#store.manifest(height);
  }

  chunk(height: bigint, index: number): Promise<Uint8Array | null> {
    return this.#store.chunk(height, index);
  }

  policy(deadlineMs: number): Promise<HistoryPolicy> {
    const { database, settings } = this.#options;
    return database.run(deadlineMs, (sql) => readHistoryPolicy(sql, settings));
  }

  putChanges(after: bigint, changes: readonly StoredHeader[], deadlineMs: number): Promise<void> {
    return this.#queue.run(() =>
      this.#options.database.transaction(deadlineMs, (tx) => stageChanges(tx, after, changes)),
    );
  }

  /**
   * @returns the indexes of the chunks to fetch
   * @throws SNAPSHOT_*, and the decoding errors of the manifest's parts
   */
  begin(manifest: Uint8Array, tip: bigint, deadlineMs: number): Promise<number[]> {
    const { header } = decodeSnapshotManifest(manifest);
    this.#requireNetwork(header.networkId);
    requireBelow(tip, header.height);
    return this.#queue.run(async () => {
      requireReplaceable(await this.policy(deadlineMs), tip, header.height);
      if (tip === 0n) await this.#options.database.run(deadlineMs, (sql) => markJoining(sql, header.height));
      return this.#incoming.begin(manifest);
    });
  }

  /** @throws SNAPSHOT_NOT_BEGUN, SNAPSHOT_CHUNK_MISMATCH */
  put(index: number, chunk: Uint8Array): Promise<void> {
    return this.#queue.run(() => this.#incoming.put(index, chunk));
  }

  /**
   * Replaces the chain with the incoming snapshot, atomically in one database transaction.
   * @param prepare runs first in that transaction
   * @throws SNAPSHOT_NOT_BEGUN, SNAPSHOT_INCOMPLETE, SNAPSHOT_INVALID, SNAPSHOT_NOT_NEEDED, SNAPSHOT_FORBIDDEN,
   * STATE_HASH_MISMATCH
   */
  restore(deadlineMs: number, prepare: (tx: Transaction) => Promise<void>): ReturnType<typeof loadState> {
    return this.#queue.run(async () => {
      const { database, genesis, relays, settings, clock, log, metrics } = this.#options;
      this.#incoming.requireComplete();
      const beganMs = clock.monotonicMs();
      try {
        const { height } = this.#incoming.manifest.header;
        const work = async (tx: Transaction) => {
          await prepare(tx);
          return restoreSnapshot(tx, this.#incoming, {
            genesis,
            relays,
            progress: progressLog(log, 'restoring a snapshot'),
            async beforeReplace(tip) {
              requireReplaceable(await readHistoryPolicy(tx(), settings), tip, height);
              await adoptStagedChanges(tx, tip, height);
            },
          });
        };
        const state = await database.transaction(deadlineMs, work, LONG_ATTEMPT_MS);
        await this.#adopt();
        this.#lacksSnapshotFrom = this.#store.heights.includes(height) ? null : height + 1n;
        const tookMs = clock.monotonicMs() - beganMs;
        metrics.restoreSeconds.set(tookMs / 1_000);
        log.info(
          { height, took_ms: tookMs },
          'snapshot restored: the chain begins at its height, and this node has no earlier history',
        );
        return state;
      } catch (error) {
        if (PERMANENT_CODES.some((code) => hasCode(error, code))) await this.#incoming.discard();
        throw error;
      }
    });
  }

  stop(): Promise<void> {
    return this.#scheduler.stop();
  }

  /** A restored snapshot is identical to one that this node would create, so it is served to peers too. */
  async #adopt(): Promise<void> {
    try {
      await this.#incoming.end((directory, height) => this.#store.adopt(directory, height));
    } catch (error) {
      this.#options.log.warn({ err: error }, 'cannot keep the restored snapshot for peers');
    }
  }

  /** A snapshot below the start of the stored chain cannot be checked against the database, and is accepted. */
  async #isOurs(height: bigint, deadlineMs: number): Promise<boolean> {
    const manifest = await this.#store.read(height);
    if (manifest === null || manifest.header.networkId !== this.#options.genesis.networkId) return false;
    const hash = await this.#options.database.run(deadlineMs, (sql) => readHashAt(sql, height));
    return hash === null || equalBytes(hash, blockHash(manifest.header));
  }

  #requireNetwork(networkId: string): void {
    const ours = this.#options.genesis.networkId;
    if (networkId === ours) return;
    const message = `The snapshot belongs to network ${networkId}, but this node is on ${ours}.`;
    throw new CodedError('SNAPSHOT_WRONG_NETWORK', message, { network: networkId, ours });
  }
}

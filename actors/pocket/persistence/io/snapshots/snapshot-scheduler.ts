import type { Logger } from 'pino';
import { max } from '#chain/encoding/bigint.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import type { Clock } from '#runtime/clock.ts';
import { SnapshotTiming } from '../../core/snapshots/snapshot-timing.ts';
import type { PersistenceMetrics } from '../../metrics.ts';
import type { Database } from '../database.ts';
import { createPacer } from '../history/pacer.ts';
import { readExtent } from '../read-chain.ts';
import type { SnapshotStore } from './snapshot-store.ts';
import { writeSnapshot } from './snapshot-write.ts';

/** After this time without a block, a postponed snapshot is created. */
const QUIET_MS = 5_000;

export interface SchedulerOptions {
  /** Blocks between snapshots. 0 disables them. */
  readonly interval: number;
  readonly genesis: Genesis;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: PersistenceMetrics;
  /** Opens separate connections, so that a snapshot never delays a block. */
  openDatabase(): Database;
}

type SchedulerState =
  | { readonly kind: 'idle' }
  /** `next` is the latest height that has become due meanwhile. */
  | { readonly kind: 'writing'; readonly database: Database; readonly done: Promise<void>; next: bigint | null }
  | { readonly kind: 'stopped' };

/**
 * Creates snapshots in the background, one at a time. If several become due meanwhile, only the latest is created. A
 * failure loses only that snapshot.
 */
export class SnapshotScheduler {
  readonly #store: SnapshotStore;
  readonly #options: SchedulerOptions;
  readonly #timing: SnapshotTiming;
  #state: SchedulerState = { kind: 'idle' };
  #cancelTimer = (): void => undefined;

  constructor(store: SnapshotStore, options: SchedulerOptions) {
    this.#store = store;
    this.#options = options;
    this.#timing = new SnapshotTiming(options.interval);
  }

  committed(tip: bigint, isCatchingUp: boolean): void {
    this.#cancelTimer();
    this.#want(this.#timing.committed(tip, isCatchingUp));
    if (this.#timing.isPostponing)
      this.#cancelTimer = this.#options.clock.after(QUIET_MS, () => this.#want(this.#timing.takePostponed()));
  }

  /**
   * At startup, creates the latest snapshot if it is missing, as after an interruption.
   * @param from the lowest height with a stored state
   */
  catchUp(tip: bigint, from: bigint): void {
    const { interval } = this.#options;
    if (interval === 0 || tip < 1n) return;
    const height = ((tip - 1n) / BigInt(interval)) * BigInt(interval);
    if (height >= from) this.#want(height);
  }

  /** Creates a snapshot outside the schedule, unless snapshots are disabled. */
  request(height: bigint): void {
    if (this.#options.interval > 0) this.#want(height);
  }

  /** Aborts the snapshot in progress. It is created again at the next start. */
  async stop(): Promise<void> {
    this.#cancelTimer();
    const state = this.#state;
    this.#state = { kind: 'stopped' };
    if (state.kind !== 'writing') return;
    await state.database.close();
    await state.done;
  }

  #want(height: bigint | null): void {
    if (height === null || height < 1n || this.#store.heights.includes(height)) return;
    if (this.#state.kind === 'writing') this.#state.next = max(height, this.#state.next ?? 0n);
    else if (this.#state.kind === 'idle') this.#start(height);
  }

  #start(height: bigint): void {
    const database = this.#options.openDatabase();
    const done = this.#make(database, height).then(() => this.#startNext());
    this.#state = { kind: 'writing', database, done, next: null };
  }

  #startNext(): void {
    if (this.#state.kind !== 'writing') return;
    if (this.#state.next === null) this.#state = { kind: 'idle' };
    else this.#start(this.#state.next);
  }

  async #make(database: Database, height: bigint): Promise<void> {
    const { clock, log, metrics } = this.#options;
    const beganMs = clock.monotonicMs();
    const isStopped = (): boolean => this.#state.kind === 'stopped';
    try {
      // Pruning may have passed a height that has waited. It leaves a later snapshot.
      if (height < (await database.longTransaction((tx) => readExtent(tx()))).stateFrom) return;
      const request = { ...this.#options, height, pause: createPacer(clock, isStopped) };
      const bytes = await database.longTransaction((tx) => writeSnapshot(tx, this.#store, request));
      const tookMs = clock.monotonicMs() - beganMs;
      metrics.snapshotHeight.set(Number(height));
      metrics.snapshotBytes.set(bytes);
      metrics.snapshotSeconds.set(tookMs / 1_000);
      log.info({ height, bytes, took_ms: tookMs }, 'snapshot made');
    } catch (error) {
      if (isStopped()) return;
      metrics.snapshotFailures.inc();
      log.warn({ err: error, height }, 'failed to create a snapshot');
    } finally {
      await database.close();
    }
  }
}

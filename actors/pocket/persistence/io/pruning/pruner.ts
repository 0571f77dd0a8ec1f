import type { Logger } from 'pino';
import { max } from '#chain/encoding/bigint.ts';
import type { Clock } from '#runtime/clock.ts';
import { pruningStep } from '../../core/retention.ts';
import type { PersistenceMetrics } from '../../metrics.ts';
import { emptyReplayRows } from '../replay-rows.ts';
import type { DiskGuard } from './disk-guard.ts';
import { withMaintenance } from './maintenance.ts';
import { type PruneTarget, prune } from './prune.ts';

/** How often the tip is compared with the height of the next pass. */
const POLL_MS = 1_000;
/** After a pass the pruner idles for this many times its duration, so that it cannot take over the node. */
const IDLE_FACTOR = 4;
/** The first pass over a long history is slow once, which must not suspend pruning for hours. */
const MAX_IDLE_MS = 600_000;
const RETRY_MS = 30_000;
/** An archive keeps expired replay keys for one to two such periods, so recent states need not derive them. */
const EXPIRED_BLOCKS = 500n;

interface PrunerOptions {
  readonly target: PruneTarget;
  readonly diskGuard: DiskGuard;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: PersistenceMetrics;
  tip(): bigint;
  stateBytes(): number;
}

/**
 * Applies `database.retention` in the background. An archive only drops its copies of expired replay keys. A failure
 * only delays either.
 */
export class Pruner {
  readonly #options: PrunerOptions;
  readonly #stopping = new AbortController();
  #nextHeight = 0n;
  /** The tip at the last pass on a full disk. Another one at that height would free nothing. */
  #fullHeight = 0n;
  /** The replay rows that expired below this height need no further pass. */
  #emptiedHeight = 0n;
  #running: Promise<void> = Promise.resolve();
  #cancelTimer = (): void => undefined;

  constructor(options: PrunerOptions) {
    this.#options = options;
  }

  start(): void {
    const { retention } = this.#options.target.settings;
    // Searching the whole history at each start would take too long.
    this.#emptiedHeight = max(0n, this.#options.tip() - 2n * EXPIRED_BLOCKS);
    this.#schedule(() => (retention === 'archive' ? this.#emptyExpired() : this.#pass(BigInt(retention))), POLL_MS);
  }

  /** Aborts the pass in progress. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#cancelTimer();
    await this.#running;
  }

  #schedule(pass: () => Promise<number>, delayMs: number): void {
    if (this.#stopping.signal.aborted) return;
    this.#cancelTimer = this.#options.clock.after(delayMs, () => {
      this.#running = pass().then((idleMs) => this.#schedule(pass, Math.max(POLL_MS, idleMs)));
    });
  }

  /** @returns the time to idle */
  async #emptyExpired(): Promise<number> {
    const { target, diskGuard, clock, log } = this.#options;
    const { signal } = this.#stopping;
    const [from, to] = [this.#emptiedHeight, this.#options.tip() - EXPIRED_BLOCKS];
    if (to - from < EXPIRED_BLOCKS || diskGuard.fault !== null) return RETRY_MS;
    try {
      await withMaintenance({ settings: target.settings, clock, log, signal }, async ({ sql }) => {
        await sql`set enable_seqscan = off`;
        await emptyReplayRows(sql, from, to);
      });
      this.#emptiedHeight = to;
    } catch (error) {
      if (!signal.aborted) log.warn({ err: error }, 'dropping expired replay keys failed: it will be retried');
    }
    return RETRY_MS;
  }

  /** @returns the time to idle */
  async #pass(keep: bigint): Promise<number> {
    const { target, diskGuard, clock, log, metrics } = this.#options;
    const { signal } = this.#stopping;
    const tip = this.#options.tip();
    // The tip does not advance on a full disk, so the pass cannot wait for its height.
    const isUrgent = diskGuard.fault !== null && tip !== this.#fullHeight;
    if (tip <= keep || (tip < this.#nextHeight && !isUrgent)) return 0;
    const beganMs = clock.monotonicMs();
    try {
      if (isUrgent) diskGuard.releaseReserve();
      const mode = isUrgent ? 'once' : 'periodic';
      const onProgress = (text: string): void => log.debug(text);
      const result = await prune(target, { keep, isRunning: true, mode, clock, log, signal, onProgress });
      const { blocksFrom, removedBlocks, heldBy, isCompacted } = result;
      const tookMs = clock.monotonicMs() - beganMs;
      this.#nextHeight = tip + pruningStep(keep, this.#options.stateBytes());
      if (isUrgent) this.#fullHeight = tip;
      metrics.earliestHeight.set(Number(blocksFrom));
      const fields = { blocks_from: blocksFrom, removed: removedBlocks, held_by: heldBy, took_ms: tookMs };
      if (removedBlocks > 0n) log.info(fields, 'history pruned');
      if (!isCompacted) log.info('a long transaction in the database keeps pruned rows on disk');
      return Math.min(MAX_IDLE_MS, IDLE_FACTOR * tookMs);
    } catch (error) {
      if (signal.aborted) return 0;
      metrics.pruneFailures.inc();
      log.warn({ err: error }, 'pruning failed: it will be retried');
      return RETRY_MS;
    }
  }
}

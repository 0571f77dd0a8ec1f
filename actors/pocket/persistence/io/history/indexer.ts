import type { Logger } from 'pino';
import type { Clock } from '../../../../../runtime/clock.ts';
import { SerialQueue } from '../../../../../runtime/serial-queue.ts';
import { BALANCE_BYTES } from '../../../chain/state/balance-list.ts';
import type { CommittedBalances } from '../../core/history/balance-pages.ts';
import type { IndexedBlock } from '../../core/history/index-pages.ts';
import { planMerge, type Segment, tailOf } from '../../core/history/merge-plan.ts';
import type { PersistenceMetrics } from '../../metrics.ts';
import type { Database } from '../database.ts';
import type { Runner } from '../sql/statement.ts';
import { checkpointIfDue, PAGE_WEIGHT } from './checkpoints.ts';
import { readSegments, runMergeTask } from './merge.ts';
import { vacuumIfSmall } from './vacuum.ts';
import { countTransactions } from './write-pages.ts';

/** The tail is merged when it reaches one of these. */
const DUE = { commits: 16, transactions: 40_000, ageMs: 10_000 };
/** Commits wait while the tail is this long, because every lookup probes each of its segments. */
const FULL = { commits: 64, transactions: 200_000 };
const RETRY_MS = 2_000;
/** About 2 MB of deleted pages are worth a vacuum. */
const VACUUM_PAGES = 500;

export interface IndexerOptions {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: Pick<PersistenceMetrics, 'indexedHeight' | 'unindexed' | 'indexSegments'>;
  /** The height of the last committed block. */
  tip(): bigint;
  copyBalances(): CommittedBalances;
}

/** A commit whose segment is not merged yet. */
interface TailCommit {
  readonly firstHeight: bigint;
  readonly transactions: number;
}

/**
 * Merges index segments and writes checkpoints in the background. All its progress is in the database. What it keeps in
 * memory only decides when it runs.
 */
export class Indexer {
  readonly #options: IndexerOptions;
  #tail: TailCommit[] = [];
  /** A tail that starts at or below this height is due. */
  #dueHeight = -1n;
  #changesUntilCheckpoint = 0;
  #deletedPages = 0;
  readonly #queue = new SerialQueue();
  #isRunning = false;
  #isStopped = false;
  #isFailing = false;
  #cancelTimer: (() => void) | null = null;

  constructor(options: IndexerOptions) {
    this.#options = options;
  }

  /** Does all the work that is waiting, however short the tail is. */
  start(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
    this.#dueHeight = this.#options.tip();
    if (!this.#isRunning) void this.#work();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer?.();
  }

  /** Call it after the tip has moved to the last of these blocks. */
  committed(blocks: readonly IndexedBlock[]): void {
    const transactions = countTransactions(blocks);
    const changes = blocks.reduce((sum, { balances }) => sum + balances.length / BALANCE_BYTES, 0);
    const firstHeight = blocks[0]!.height;
    // A step may have found its segment already.
    const isNew = transactions + changes > 0 && this.#tail.at(-1)?.firstHeight !== firstHeight;
    if (isNew) this.#tail.push({ firstHeight, transactions });
    if (changes > 0) this.#changesUntilCheckpoint -= changes + blocks.length * PAGE_WEIGHT;
    this.#updateGauges();
    if (this.#reaches(DUE, this.#dueHeight)) this.start();
    else if (isNew) this.#startAfter(DUE.ageMs);
  }

  /** Waits until the tail has room for another commit. @throws the error that keeps it from being merged */
  async makeRoom(deadlineMs: number): Promise<void> {
    while (this.#reaches(FULL, -1n)) {
      this.#dueHeight = this.#options.tip();
      if (!(await this.exclusive(() => this.#step(deadlineMs)))) return;
    }
  }

  /** Runs `work` between two steps. */
  exclusive<T>(work: () => Promise<T>): Promise<T> {
    return this.#queue.run(work);
  }

  #reaches(limits: typeof FULL, above: bigint): boolean {
    const commits = this.#tail.filter(({ firstHeight }) => firstHeight > above);
    return commits.length >= limits.commits || sumTransactions(commits) >= limits.transactions;
  }

  #startAfter(delayMs: number): void {
    if (!this.#isStopped) this.#cancelTimer ??= this.#options.clock.after(delayMs, () => this.start());
  }

  async #work(): Promise<void> {
    const { clock, log } = this.#options;
    this.#isRunning = true;
    try {
      for (let isBusy = true; isBusy && !this.#isStopped; ) {
        const dueHeight = this.#dueHeight;
        // A single attempt: the timer is the retry.
        isBusy = (await this.exclusive(() => this.#step(clock.monotonicMs()))) || dueHeight !== this.#dueHeight;
      }
      this.#isFailing = false;
    } catch (error) {
      if (!this.#isFailing && !this.#isStopped) log.warn({ err: error }, 'indexing failed: retrying');
      this.#isFailing = true;
      this.#startAfter(RETRY_MS);
    } finally {
      this.#isRunning = false;
    }
  }

  /** @returns false if there was nothing to do */
  async #step(deadlineMs: number): Promise<boolean> {
    const run: Runner = (work) => this.#options.database.run(deadlineMs, work);
    const tip = this.#options.tip();
    const segments = await run(readSegments);
    this.#observe(segments, tip);
    const task = planMerge(segments, this.#dueHeight);
    const isUrgent = task !== null && (task.kind === 'continue' ? task.target.level <= 1 : true);
    if (this.#changesUntilCheckpoint <= 0 && !isUrgent) {
      this.#changesUntilCheckpoint = 0;
      const changes = await checkpointIfDue(run, tip, this.#options.copyBalances);
      this.#changesUntilCheckpoint += changes;
      return true;
    }
    if (this.#deletedPages >= VACUUM_PAGES && task?.kind !== 'delete') {
      this.#deletedPages = 0;
      await run((sql) => vacuumIfSmall(sql, 'index_page'));
    }
    if (task !== null) this.#deletedPages += await runMergeTask(run, task, segments);
    return task !== null;
  }

  /** @param tip the tip before the segments were read; later commits may be missing from them */
  #observe(segments: readonly Segment[], tip: bigint): void {
    const stored = tailOf(segments).map((one) => ({
      firstHeight: one.first_height,
      transactions: Number(one.transactions),
    }));
    const known = stored.at(-1)?.firstHeight ?? -1n;
    this.#tail = [...stored, ...this.#tail.filter(({ firstHeight }) => firstHeight > tip && firstHeight > known)];
    this.#options.metrics.indexSegments.set(segments.filter(({ state }) => state === 'ready').length);
    this.#updateGauges();
    if (this.#tail.some(({ firstHeight }) => firstHeight > this.#dueHeight)) this.#startAfter(DUE.ageMs);
  }

  #updateGauges(): void {
    const { metrics, tip } = this.#options;
    const [oldest] = this.#tail;
    metrics.indexedHeight.set(Number(oldest === undefined ? tip() : oldest.firstHeight - 1n));
    metrics.unindexed.set(sumTransactions(this.#tail));
  }
}

function sumTransactions(commits: readonly TailCommit[]): number {
  return commits.reduce((sum, { transactions }) => sum + transactions, 0);
}

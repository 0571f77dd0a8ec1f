import type { Logger } from 'pino';
import { BALANCE_BYTES } from '#chain/state/balance-list.ts';
import type { Clock } from '#runtime/clock.ts';
import type { DatabaseConfig } from '../../config.ts';
import { AccountRowPolicy } from '../../core/history/account-row-policy.ts';
import type { ExecutedBlock } from '../../core/staging.ts';
import type { PersistenceMetrics } from '../../metrics.ts';
import type { Database } from '../database.ts';
import { hasQueuedAllAddresses, indexAllAddresses, indexQueuedAddresses } from '../history/account-history.ts';
import type { DiskGuard } from '../pruning/disk-guard.ts';
import { type Maintenance, withMaintenance } from '../pruning/maintenance.ts';
import type { Runner } from '../sql/statement.ts';
import { buildBlockIndexes, findMissingBlockIndexes } from './block-indexes.ts';
import {
  abandonAccounts,
  analyzeRows,
  beginFilling,
  dropRows,
  fillStep,
  type RowProgress,
  readOldestSnapshot,
  readProgress,
  rebuildAccounts,
  useRows,
} from './rows.ts';

/** Queries find queued addresses too, so they can wait for those of the next blocks. */
const ADDRESS_DELAY_MS = 2_000;
const RETRY_MS = 2_000;
const PROGRESS_MS = 10_000;

export interface SqlIndexerOptions {
  readonly settings: Pick<DatabaseConfig, 'url' | 'schema' | 'sql_rows'>;
  readonly database: Database;
  readonly diskGuard: DiskGuard;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: Pick<PersistenceMetrics, 'sqlRowsHeight'>;
}

/**
 * Maintains in the background what only the SQL views read: the table of addresses, the indexes of blocks, and the rows
 * of `database.sql_rows`. No commit waits for it. All its progress is in the database, so any step may be interrupted.
 */
export class SqlIndexer {
  readonly #options: SqlIndexerOptions;
  readonly #abort = new AbortController();
  /** A single attempt: the timer is the retry. */
  readonly #run: Runner = (work) => this.#options.database.run(this.#options.clock.monotonicMs(), work);
  readonly #accounts = new AccountRowPolicy();
  #needsSetup = true;
  #hasAddresses = true;
  #lastQueueId = 0n;
  #isDue = false;
  #isRunning = false;
  #isFailing = false;
  #reportedMs = Number.NEGATIVE_INFINITY;
  #cancelTimer: (() => void) | null = null;

  constructor(options: SqlIndexerOptions) {
    this.#options = options;
  }

  /** Call it when the chain was opened or replaced. */
  start(): void {
    this.#needsSetup = true;
    void this.#work();
  }

  stop(): void {
    this.#abort.abort();
    this.#cancelTimer?.();
  }

  committed(blocks: readonly ExecutedBlock[], hasAddresses: boolean): void {
    this.#hasAddresses ||= hasAddresses;
    const { clock, settings } = this.#options;
    for (const { balances } of blocks) this.#accounts.onChanges(balances.length / BALANCE_BYTES, clock.monotonicMs());
    if (settings.sql_rows && !this.#isFailing) void this.#work();
    else if (this.#hasAddresses) this.#workAfter(ADDRESS_DELAY_MS);
  }

  #workAfter(delayMs: number): void {
    if (this.#abort.signal.aborted) return;
    this.#cancelTimer ??= this.#options.clock.after(delayMs, () => {
      this.#cancelTimer = null;
      void this.#work();
    });
  }

  async #work(): Promise<void> {
    this.#isDue = true;
    if (this.#isRunning) return;
    this.#isRunning = true;
    const { signal } = this.#abort;
    try {
      while (this.#isDue && !signal.aborted) {
        this.#isDue = false;
        if (await this.#step()) this.#isDue = true;
      }
      this.#isFailing = false;
    } catch (error) {
      if (!this.#isFailing && !signal.aborted) this.#options.log.warn({ err: error }, 'SQL indexing failed: retrying');
      this.#isFailing = true;
      this.#needsSetup = true;
      this.#workAfter(RETRY_MS);
    } finally {
      this.#isRunning = false;
    }
  }

  /** @returns true if more work is waiting */
  async #step(): Promise<boolean> {
    if (this.#needsSetup) await this.#setUp();
    if (this.#hasAddresses) {
      this.#hasAddresses = false;
      const last = await this.#run((sql) => indexQueuedAddresses(sql, this.#lastQueueId));
      this.#lastQueueId = last ?? this.#lastQueueId;
      if (last !== null) this.#hasAddresses = true;
    }
    const hasRows = await (this.#options.settings.sql_rows ? this.#fillRows() : this.#dropRows());
    return hasRows || this.#hasAddresses;
  }

  async #setUp(): Promise<void> {
    const { log, settings } = this.#options;
    this.#needsSetup = false;
    this.#lastQueueId = 0n;
    this.#hasAddresses = true;
    if (settings.sql_rows) await this.#run(beginFilling);
    if (await this.#run(hasQueuedAllAddresses)) {
      log.info('indexing all addresses for the SQL views');
      await this.#runLong(({ sql }) => indexAllAddresses(sql));
    }
    const missing = await this.#run(findMissingBlockIndexes);
    if (missing.length === 0) return;
    log.info({ indexes: missing }, 'indexing the blocks for the SQL views');
    await this.#runLong(({ sql }) => buildBlockIndexes(sql));
    log.info({ indexes: missing }, 'the blocks are indexed');
  }

  async #fillRows(): Promise<boolean> {
    const { diskGuard, clock, log, metrics } = this.#options;
    diskGuard.requireSpace();
    const progress = await this.#run(readProgress);
    const { state, latest } = progress;
    if (this.#accounts.isSnapshotCheckDue(latest))
      this.#accounts.onOldestSnapshot(await this.#run(readOldestSnapshot), latest);
    if (progress.accounts_height !== null && this.#accounts.isOverloaded(clock.monotonicMs())) {
      if (!(await this.#run(abandonAccounts))) return this.#retryLater();
      log.info('v_accounts reads the pages until the load falls, or a long transaction ends');
      return true;
    }
    const height = await this.#fill(progress, 'transactions_height');
    if (height === null) return this.#retryLater();
    metrics.sqlRowsHeight.set(Number(height));
    if (height < latest) {
      if (state !== 'ready') this.#report({ height, latest }, 'filling the rows of database.sql_rows');
      return true;
    }
    if (state === 'ready') return this.#fillAccounts(progress);
    await this.#runLong(({ sql }) => analyzeRows(sql));
    if (!(await this.#run(useRows))) return this.#retryLater();
    log.info({ height }, 'the SQL views now use the rows of database.sql_rows');
    return true;
  }

  async #fillAccounts(progress: RowProgress): Promise<boolean> {
    if (progress.accounts_height !== null) {
      const height = await this.#fill(progress, 'accounts_height');
      return height === null ? this.#retryLater() : height < progress.latest;
    }
    const { clock } = this.#options;
    if (!this.#accounts.canRebuild(clock.monotonicMs())) {
      this.#workAfter(RETRY_MS);
      return false;
    }
    await this.#runLong(async ({ database }) => {
      const beganMs = clock.monotonicMs();
      await database.longTransaction(rebuildAccounts);
      this.#accounts.onRebuilt(beganMs, clock.monotonicMs());
    });
    return true;
  }

  async #fill(progress: RowProgress, column: 'transactions_height' | 'accounts_height'): Promise<bigint | null> {
    const from = progress[column]!;
    return from < progress.latest ? this.#run((sql) => fillStep(sql, column, from)) : from;
  }

  async #dropRows(): Promise<boolean> {
    if ((await this.#run(readProgress)).state === 'off') return false;
    if (!(await this.#run(dropRows))) return this.#retryLater();
    this.#options.log.info('database.sql_rows is off: deleted its rows');
    return false;
  }

  #retryLater(): false {
    this.#report({}, 'database.sql_rows waits for a long query or for pruning');
    this.#workAfter(RETRY_MS);
    return false;
  }

  #report(fields: object, message: string): void {
    const { clock, log } = this.#options;
    if (clock.monotonicMs() - this.#reportedMs < PROGRESS_MS) return;
    this.#reportedMs = clock.monotonicMs();
    log.info(fields, message);
  }

  /** Runs statements that may take minutes, on connections of their own, and never beside pruning. */
  #runLong(work: (maintenance: Maintenance) => Promise<void>): Promise<void> {
    const { signal } = this.#abort;
    signal.throwIfAborted();
    return withMaintenance({ ...this.#options, signal }, work);
  }
}

import type { Logger } from 'pino';
import type { HealthCause } from '#api/health-reason.ts';
import type { Clock } from '#runtime/clock.ts';
import { hasCode, toErrorRecord } from '#runtime/errors.ts';
import type { ChainState } from '../../core/chain-state.ts';
import type { SharedTip } from '../../shared-tip.ts';
import type { Database } from '../database.ts';
import type { Sql } from '../pool.ts';
import { insertProposal } from '../proposals.ts';
import { type BlockId, chainMissing, requireStoredChain } from '../stored-tip.ts';
import { requireServerSettings, type StorageOptions } from './server-settings.ts';

/** The longest time for which a node without new blocks misses that its database has changed. */
const CHECK_INTERVAL_MS = 2_000;
/** A commit checks the stored tip too, but not the server's settings. Commits put off a check for at most this long. */
const MAX_POSTPONED_MS = 20_000;
const UNDEFINED_TABLE = '42P01';
/** Conditions that need the operator. Reloading would not help, and could disturb a restore in progress. */
const FAULTS = ['CHAIN_MISSING', 'DATABASE_SETTING'];

export interface MonitorOptions extends StorageOptions {
  readonly database: Database;
  /** Hidden after any error, until the next commit. */
  readonly sharedTip: SharedTip;
  readonly clock: Clock;
  readonly log: Logger;
  /** The chain in memory; null while a snapshot is replacing it. */
  chain(): ChainState | null;
  /** Ends the actor, so that its next incarnation loads what the database holds. */
  reload(reason: unknown): void;
}

/** Notices when the database is no longer the one that the chain was loaded from. */
export class DatabaseMonitor {
  readonly #options: MonitorOptions;
  #fault: HealthCause | null = null;
  /** The start time of the server at the last check. */
  #serverStart: string | null = null;
  #checkedMs = Number.NEGATIVE_INFINITY;
  #isStopped = false;
  #cancelTimer = (): void => undefined;

  constructor(options: MonitorOptions) {
    this.#options = options;
  }

  /** Null unless the database needs the operator. */
  get fault(): HealthCause | null {
    return this.#fault;
  }

  /** Checks now, and then periodically. */
  async start(): Promise<void> {
    await this.#check();
    this.#schedule();
  }

  /** Postpones the next check: the commit has just found its parent at the stored tip. */
  onCommit(): void {
    const isFresh = this.#options.clock.monotonicMs() - this.#checkedMs < MAX_POSTPONED_MS;
    if (isFresh && this.#fault === null) this.#schedule();
  }

  #schedule(): void {
    this.#cancelTimer();
    if (!this.#isStopped) this.#cancelTimer = this.#options.clock.after(CHECK_INTERVAL_MS, () => void this.start());
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
  }

  /** Checks that the database holds `chain`. @throws DATABASE_DIVERGED, CHAIN_MISSING */
  #verify(sql: Sql, chain: ChainState): Promise<void> {
    const base = { height: chain.tip.header.height, hash: chain.tip.hash };
    // A commit may have finished meanwhile, be in progress, or have lost its reply.
    const isExpected = ({ height, hash }: BlockId): boolean =>
      height <= chain.tip.header.height || chain.staged(hash) !== undefined;
    return requireStoredChain(sql, base, isExpected);
  }

  /** Reloads if `error` shows that the database no longer holds `chain`. */
  onError(error: unknown, chain: ChainState): void {
    this.#options.sharedTip.hide();
    const isDiverged = hasCode(error, 'DATABASE_DIVERGED') || hasCode(error, 'COMMIT_CONFLICT');
    if (!isDiverged || this.#isStopped || chain !== this.#options.chain()) return;
    this.stop();
    const { code, message, data } = toErrorRecord(error);
    this.#options.log.error({ code, ...data }, message);
    // After the reply, so that the supervisor does not blame the request.
    this.#options.clock.after(0, () => this.#options.reload(error));
  }

  async #check(): Promise<void> {
    const { database, clock, log } = this.#options;
    const chain = this.#options.chain();
    if (chain === null) return;
    try {
      // A single attempt: the next check is the retry.
      const serverStart = await database.run(clock.monotonicMs(), async (sql) => {
        const [start] = await Promise.all([
          readServerStart(sql),
          this.#verify(sql, chain),
          requireServerSettings(sql, this.#options),
        ]);
        return start;
      });
      if (this.#serverStart !== null && serverStart !== this.#serverStart) {
        // A standby may have all blocks and still lack the latest proposals.
        for (const block of chain.stagedList) await insertProposal(database, block, clock.monotonicMs());
      }
      this.#serverStart = serverStart;
      this.#checkedMs = clock.monotonicMs();
      this.#fault = null;
    } catch (error) {
      this.onError(error, chain);
      const { code, message } = toErrorRecord(hasCode(error, UNDEFINED_TABLE) ? chainMissing() : error);
      if (!FAULTS.includes(code)) return;
      if (this.#fault === null) log.error({ code }, message);
      this.#fault = { code, detail: message };
    }
  }
}

async function readServerStart(sql: Sql): Promise<string> {
  const [row] = await sql<{ started: string }[]>`select pg_postmaster_start_time()::text as started`;
  return row!.started;
}

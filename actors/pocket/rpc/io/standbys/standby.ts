import type { Logger } from 'pino';
import type { StandbyStatus } from '#api/routes/node.ts';
import type { Clock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { errorCode, QUERY_CANCELED } from '#runtime/io/postgres/errors.ts';
import type { ReadPool, Sql } from '../pool.ts';
import { type BlockId, type PrimaryChain, readLatestBlock } from './primary-chain.ts';

/** A healthy standby replays a block within a few milliseconds. */
const POLL_MS = 5;
const CHECK_INTERVAL_MS = 1_000;
/** A check is one index lookup. Queries on a hung standby move to the primary after the interval and this. */
const CHECK_TIMEOUT_MS = 2_000;
/** A standby cancels a statement with serialization_failure or deadlock_detected if it holds up the replay. */
const RECOVERY_CONFLICTS = ['40001', '40P01'];

/** Why the primary must answer instead. */
export type FallbackReason = 'lagging' | 'ahead' | 'diverged' | 'conflict' | 'error';

export interface StandbyOptions {
  /** Host and port. */
  readonly address: string;
  readonly pool: ReadPool;
  /** A connection for checks, so that they do not queue behind slow queries. */
  readonly checkPool: ReadPool;
  readonly primary: PrimaryChain;
  /** How long a query waits for the standby to replay the latest block. */
  readonly waitMs: number;
  /** After this time without a response, the standby counts as hung. */
  readonly queryTimeoutMs: number;
  readonly clock: Clock;
  readonly log: Logger;
}

/** One host of `database.read_url`: it runs queries whose results the primary would give too, and tracks its lag. */
export class Standby {
  readonly #options: StandbyOptions;
  /** The height last seen on each connection. Behind a load balancer, each may lead to another server. */
  readonly #seen = new WeakMap<Sql, bigint>();
  #state: StandbyStatus['state'] = 'unknown';
  #error = '';
  #height: bigint | null = null;
  #lagBlocks: bigint | null = null;
  /** When it stopped serving. */
  #sinceMs: number;
  #isStopped = false;
  #cancelTimer = (): void => undefined;

  constructor(options: StandbyOptions) {
    this.#options = options;
    this.#sinceMs = options.clock.monotonicMs();
  }

  get isServing(): boolean {
    return this.#state === 'serving';
  }

  get status(): StandbyStatus {
    const { address, clock } = this.#options;
    return {
      address,
      state: this.#state,
      height: this.#height === null ? null : Number(this.#height),
      lag_blocks: this.#lagBlocks === null ? null : Number(this.#lagBlocks),
      lag_seconds: this.isServing ? 0 : Math.round((clock.monotonicMs() - this.#sinceMs) / 100) / 10,
      error: this.#error,
    };
  }

  /** Checks now, and then periodically. */
  async start(): Promise<void> {
    // A failure here is the primary's, which health reports. The standby cannot be checked without it.
    await this.#check().catch(() => undefined);
    if (!this.#isStopped) this.#cancelTimer = this.#options.clock.after(CHECK_INTERVAL_MS, () => void this.start());
  }

  async stop(timeoutS: number): Promise<void> {
    this.#isStopped = true;
    this.#cancelTimer();
    await Promise.all([this.#options.pool.close(timeoutS), this.#options.checkPool.close(timeoutS)]);
  }

  /**
   * Runs a query. Its result counts only if the standby had the primary's latest block before the query, and no block
   * that the primary lacks after it. A synchronous standby shows a block before the primary does.
   * @throws the primary's errors, and the statement timeout: a query that is too slow here is not tried there
   */
  async query<T>(run: (sql: Sql) => Promise<T>): Promise<{ result: T } | { fallback: FallbackReason }> {
    const { pool, primary, waitMs, queryTimeoutMs } = this.#options;
    const tip = await primary.height();
    let answer: { result: T; latest: BlockId } | null;
    try {
      answer = await pool.use(waitMs + queryTimeoutMs, async (sql) => {
        const hasTip = (this.#seen.get(sql) ?? -1n) >= tip || (await this.#waitFor(sql, tip)).height === tip;
        if (!hasTip) return null;
        const result = await run(sql);
        const latest = await readLatestBlock(sql);
        this.#seen.set(sql, latest.height);
        return { result, latest };
      });
    } catch (error) {
      const code = errorCode(error);
      if (code === QUERY_CANCELED) throw error;
      // The fault may lie in the query. The next check decides about the standby.
      return { fallback: RECOVERY_CONFLICTS.includes(code) ? 'conflict' : 'error' };
    }
    if (answer === null || answer.latest.height < tip) return this.#suspend('lagging');
    const verdict = await primary.compare(answer.latest, tip);
    if (verdict === 'different') return this.#suspend('diverged');
    return verdict === 'same' ? { result: answer.result } : { fallback: 'ahead' };
  }

  /** Later queries skip the standby until a check finds it usable. */
  #suspend(state: 'lagging' | 'diverged'): { fallback: FallbackReason } {
    this.#setState(state);
    return { fallback: state };
  }

  /** The block at `height`, or the latest one if the standby does not get there in time. */
  async #waitFor(sql: Sql, height: bigint): Promise<BlockId> {
    const { clock, waitMs } = this.#options;
    const deadlineMs = clock.monotonicMs() + waitMs;
    for (;;) {
      const isLastTry = clock.monotonicMs() >= deadlineMs;
      const block = await readLatestBlock(sql, height);
      if (block.height === height || isLastTry) return block;
      await new Promise<void>((resolve) => clock.after(POLL_MS, resolve));
    }
  }

  async #check(): Promise<void> {
    const { pool, checkPool, primary, waitMs } = this.#options;
    const tip = await primary.height();
    const block = await checkPool
      .use(waitMs + CHECK_TIMEOUT_MS, (sql) => this.#waitFor(sql, tip))
      .catch((error: unknown) => {
        const { code, message } = toErrorRecord(error);
        this.#setState('unreachable', code, message);
        // Queries that are waiting for it go to the primary.
        pool.reset();
        return null;
      });
    this.#height = block?.height ?? this.#height;
    this.#lagBlocks = this.#height === null ? null : tip - this.#height;
    if (block === null) return;
    const verdict = block.height < 0n ? 'missing' : await primary.compare(block, tip);
    if (verdict === 'different') this.#setState('diverged');
    else this.#setState(verdict === 'same' && block.height === tip ? 'serving' : 'lagging');
  }

  #setState(state: StandbyStatus['state'], error = '', reason = ''): void {
    const { address, clock, log } = this.#options;
    this.#error = error;
    if (state === this.#state || this.#isStopped) return;
    if (this.isServing) this.#sinceMs = clock.monotonicMs();
    // A busy standby may miss the wait now and then. Health and metrics show if that lasts.
    const isRoutine = [state, this.#state].every((one) => one === 'serving' || one === 'lagging');
    const level = isRoutine ? 'debug' : state === 'serving' ? 'info' : 'warn';
    log[level](
      { standby: address, state, code: error, reason },
      `the standby ${state === 'serving' ? 'serves' : 'does not serve'} queries`,
    );
    this.#state = state;
  }
}

import type { Logger } from 'pino';
import { afterAwake, type Clock } from '../../../../runtime/clock.ts';
import { withoutPassword } from '../../../../runtime/logging/secrets.ts';
import { LostConnection } from '../../../../runtime/postgres/errors.ts';
import { searchPath } from '../../../../runtime/postgres/session.ts';
import { describeFault, isConnectionError, isLostConnection, toDatabaseError } from './database-errors.ts';
import { type ChainPool, createPool, type Sql } from './pool.ts';

/** Gives the connection of a transaction, for one statement; throws if it is no longer the one that began it. */
export type Transaction = () => Sql;

/** Nothing of a block takes this long on a server that lives: the connection is a dead one. */
const ATTEMPT_TIMEOUT_MS = 20_000;
/** Rebuilding the state of millions of accounts, or migrating a large schema. */
export const LONG_ATTEMPT_MS = 3_600_000;
/** An ask without a nearer deadline gives up then, and its caller repeats it. */
const MAX_WAIT_MS = 25_000;
/** A local server is back within 150 ms, and an attempt costs little: no vote should wait for our patience. */
const FIRST_DELAY_MS = 20;
const MAX_DELAY_MS = 200;
/** A stopped server keeps its connections and says nothing. Far more than any statement takes, less than any ask waits. */
const SILENCE_MS = 3_000;
const CLOSE_TIMEOUT_S = 2;

export interface DatabaseOptions {
  readonly url: string;
  readonly schema: string;
  /** Connections in all: one of them writes blocks. */
  readonly poolSize: number;
  readonly clock: Clock;
  readonly log: Logger;
  /** Called for every piece of work that had to be repeated because the database went away. */
  readonly onRetry: () => void;
}

/**
 * The connections to PostgreSQL. Work is repeated while the connection is down and time is left, so whatever is
 * given to it must be repeatable: a commit whose answer was lost may have happened.
 */
export class Database {
  readonly #options: DatabaseOptions;
  /** The URL without its password, for people. */
  readonly address: string;
  readonly #readers: ChainPool;
  /**
   * One connection for transactions. postgres.js's own `begin` sends its rollback to a connection that was just
   * lost, which throws outside any promise; with a client of one connection we see the loss and send nothing.
   */
  readonly #writer: ChainPool;
  #writing: Promise<unknown> = Promise.resolve();
  #downSinceMs: number | null = null;
  /** When the server last answered. */
  #heardMs = Number.NEGATIVE_INFINITY;
  #closed = false;
  #fault = '';

  /** @throws DATABASE_URL_INVALID */
  constructor(options: DatabaseOptions) {
    this.#options = options;
    this.address = withoutPassword(options.url);
    this.#readers = createPool(options, options.poolSize - 1, ATTEMPT_TIMEOUT_MS);
    this.#writer = createPool(options, 1, ATTEMPT_TIMEOUT_MS);
  }

  /**
   * Runs statements that each stand alone.
   * @param deadlineMs when the asker gives up, on the clock
   * @throws DATABASE_UNREACHABLE, DATABASE_REFUSED
   */
  run<T>(deadlineMs: number, work: (sql: Sql) => Promise<T>): Promise<T> {
    const attempt = () => this.#noticing(() => this.#readers.use(ATTEMPT_TIMEOUT_MS, work));
    return this.#repeat(deadlineMs, attempt);
  }

  /**
   * Runs statements in one transaction; transactions take turns.
   * @param attemptMs what it may take on a server that lives
   * @throws DATABASE_UNREACHABLE, DATABASE_REFUSED
   */
  transaction<T>(
    deadlineMs: number,
    work: (tx: Transaction) => Promise<T>,
    attemptMs = ATTEMPT_TIMEOUT_MS,
  ): Promise<T> {
    const { schema } = this.#options;
    const once = () => this.#writer.use(attemptMs, (sql, isUsable) => inTransaction({ sql, isUsable, schema }, work));
    // What may take long is silent for long.
    const attempt = attemptMs > ATTEMPT_TIMEOUT_MS ? once : () => this.#noticing(once);
    const turn = this.#writing.then(async () => {
      const result = await this.#repeat(deadlineMs, attempt);
      this.#fault = '';
      return result;
    });
    this.#writing = turn.catch(() => undefined);
    return turn;
  }

  /** What keeps the server from writing, as `CODE: what to do`: since a piece of work failed of it, until a transaction succeeds. */
  get fault(): string {
    return this.#fault;
  }

  async close(): Promise<void> {
    this.#closed = true;
    await Promise.all([this.#readers.close(CLOSE_TIMEOUT_S), this.#writer.close(CLOSE_TIMEOUT_S)]);
  }

  async #repeat<T>(deadlineMs: number, attempt: () => Promise<T>): Promise<T> {
    const { clock } = this.#options;
    const untilMs = Math.min(deadlineMs, clock.monotonicMs() + MAX_WAIT_MS);
    for (let delayMs = FIRST_DELAY_MS; ; delayMs = Math.min(delayMs * 2, MAX_DELAY_MS)) {
      try {
        const result = await attempt();
        this.#up();
        return result;
      } catch (error) {
        if (this.#closed || !isConnectionError(error)) throw this.#failed(error);
        if (error instanceof SessionChanged) for (const pool of [this.#readers, this.#writer]) pool.reset();
        this.#down(error as Error, clock.monotonicMs());
        if (clock.monotonicMs() + delayMs > untilMs) throw this.#failed(error);
        this.#options.onRetry();
        await new Promise<void>((resolve) => clock.after(delayMs, resolve));
      }
    }
  }

  #failed(error: unknown): unknown {
    const fault = describeFault(error);
    if (fault !== '' && fault !== this.#fault) {
      this.#options.log.error({ database: this.address }, `the database cannot write: ${fault}`);
    }
    this.#fault = fault || this.#fault;
    return toDatabaseError(error, this.address);
  }

  /** Does a piece of work; if the server is silent meanwhile, the log says so. */
  async #noticing<T>(work: () => Promise<T>): Promise<T> {
    const { clock } = this.#options;
    const beganMs = clock.monotonicMs();
    const cancel = afterAwake(clock, SILENCE_MS, () => {
      if (this.#heardMs <= beganMs) this.#down({ code: 'NO_ANSWER' }, beganMs);
    });
    try {
      return await work();
    } finally {
      cancel();
    }
  }

  #down({ code, message: reason }: { code?: string; message?: string }, sinceMs: number): void {
    if (this.#downSinceMs !== null) return;
    this.#downSinceMs = sinceMs;
    this.#options.log.warn({ database: this.address, code, reason }, 'the database does not answer: waiting for it');
  }

  #up(): void {
    this.#heardMs = this.#options.clock.monotonicMs();
    if (this.#downSinceMs === null) return;
    const waitedMs = this.#options.clock.monotonicMs() - this.#downSinceMs;
    this.#downSinceMs = null;
    this.#options.log.info({ database: this.address, waited_ms: waitedMs }, 'the database answers again');
  }
}

/** The connection lacks the session's settings: a pooler was switched out of session mode. Reconnecting reports that. */
class SessionChanged extends LostConnection {}

async function inTransaction<T>(
  { sql, isUsable, schema }: { sql: Sql; isUsable: () => boolean; schema: string },
  work: (tx: Transaction) => Promise<T>,
): Promise<T> {
  // One round trip. SHOW takes no snapshot, so `work` can still set the isolation level.
  const [, [session]] = await Promise.all([sql`begin`, sql`show search_path`]);
  if (session?.search_path !== searchPath(schema)) throw new SessionChanged('the session lost its settings');
  const tx = (): Sql => {
    if (!isUsable()) throw new LostConnection();
    return sql;
  };
  try {
    const result = await work(tx);
    const { command } = await tx()`commit`;
    // The server answers the commit of a failed transaction by rolling back, without an error.
    if (command !== 'COMMIT') throw new Error(`the transaction was rolled back (${command})`);
    return result;
  } catch (error) {
    // A lost connection is thrown away with its transaction.
    if (!isLostConnection(error) && isUsable()) await sql`rollback`;
    throw error;
  }
}

import postgres from 'postgres';
import type { Clock } from '../../../../runtime/clock.ts';
import { CodedError, toErrorRecord } from '../../../../runtime/errors.ts';
import { Refusal } from '../../../../runtime/postgres/errors.ts';
import { Pool } from '../../../../runtime/postgres/pool.ts';
import { Limiter } from '../core/limiter.ts';
import type { RpcMetrics } from '../metrics.ts';

export type Sql = postgres.Sql<{ bigint: bigint }>;

interface DatabaseOptions {
  readonly url: string;
  readonly schema: string;
  readonly connections: number;
  readonly statementTimeoutMs: number;
  readonly maxQueries: number;
  readonly clock: Clock;
  readonly metrics: RpcMetrics;
}

/** Time beyond the server's own statement timeout after which the server counts as hung. */
const GRACE_MS = 1_000;
const IDLE_TIMEOUT_S = 60;
const TYPES = { bigint: postgres.BigInt };
/** Time for closing the connections gracefully, in seconds. */
const CLOSE_TIMEOUT_S = 0.3;

/**
 * The read-only pool. Each query counts against a concurrency limit and has a timeout on the server and one here. If
 * the server exceeds both, its connections are dropped. After an outage, the next query reconnects.
 */
export class Database {
  readonly #pool: Pool<typeof TYPES>;
  readonly #options: DatabaseOptions;
  readonly #gate: Limiter;

  constructor(options: DatabaseOptions) {
    this.#options = options;
    this.#gate = new Limiter(options.maxQueries, 'rpc.max_concurrent_queries');
    const { url, schema, connections: size, statementTimeoutMs, clock } = options;
    const session = { schema, application: 'potoroo-rpc', isReadOnly: true, statementTimeoutMs };
    this.#pool = new Pool({ url, session, size, idleTimeoutS: IDLE_TIMEOUT_S, types: TYPES, clock });
  }

  /**
   * Runs one query.
   * @param patienceMs after this time the caller gets DATABASE_UNAVAILABLE, even if the query is still running
   * @throws RPC_BUSY, QUERY_TIMEOUT, DATABASE_UNAVAILABLE
   */
  async query<T>(name: string, run: (sql: Sql) => Promise<T>, patienceMs?: number): Promise<T> {
    const { metrics, statementTimeoutMs } = this.#options;
    const done = metrics.query.startTimer({ query: name });
    try {
      const answer = this.#gate.run(() => this.#pool.use(statementTimeoutMs + GRACE_MS, run));
      return await (patienceMs === undefined ? answer : this.#atMost(patienceMs, answer));
    } catch (error) {
      const coded = databaseError(error);
      metrics.queryErrors.inc({ code: toErrorRecord(coded).code });
      throw coded;
    } finally {
      done();
    }
  }

  /** Called after the last request, so running queries can be aborted. */
  async stop(): Promise<void> {
    await this.#pool.close(CLOSE_TIMEOUT_S);
  }

  #atMost<T>(limitMs: number, answer: Promise<T>): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      const cancel = this.#options.clock.after(limitMs, () => reject(silent(limitMs)));
      answer.then(resolve, reject).finally(cancel);
    });
  }
}

function silent(limitMs: number): CodedError {
  return new CodedError('DATABASE_UNAVAILABLE', `the database did not respond within ${limitMs} ms: retry later`);
}

/** The SQLSTATE with which the schema's functions refuse a pruned height. */
const PRUNED = 'PT410';
/** The SQLSTATEs of the statement timeout and of a transaction timeout that the server may also have. */
const TIMEOUTS = ['57014', '25P04'];
/**
 * SQLSTATE classes and driver codes of transient failures: connection errors (08), insufficient resources (53),
 * shutdown and startup (57), and tables that persistence has not created yet (42P01, 42883, 3F000, 3D000).
 */
const AWAY = /^(08...|53...|57...|42P01|42883|3F000|3D000|E[A-Z]+|EAI_AGAIN|CONNECTION_.*)$/;

function databaseError(error: unknown): unknown {
  if (error instanceof CodedError) return error;
  const { code, message } = toErrorRecord(error);
  if (code === PRUNED) return new CodedError('HEIGHT_PRUNED', message.replace(/^HEIGHT_PRUNED: /, ''));
  if (TIMEOUTS.includes(code)) {
    return new CodedError('QUERY_TIMEOUT', 'the query ran longer than rpc.statement_timeout_ms: request less data');
  }
  if (error instanceof Refusal || AWAY.test(code)) {
    return new CodedError('DATABASE_UNAVAILABLE', `the database is not available (${code}): retry later`, {
      code,
      message,
    });
  }
  return error;
}

/** Holds an answer before one of its SQL statements. Hundreds can be held at once, so that one real event meets them all. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { QueryQueue } from '#actors/pocket/rpc/core/query-queue.ts';
import { Database, type Sql } from '#actors/pocket/rpc/io/database.ts';
import { Pool } from '#runtime/io/postgres/pool.ts';

/** Replaces the timeouts that a held answer would run into. */
export const PATIENCE_MS = 600_000;
/** The driver closes a connection that is idle for a minute. */
const KEEP_OPEN_MS = 20_000;
/** A statement in a loop is held only this often. */
const MAX_REPEATS = 2;

/** The private side of a statement of postgres.js. Awaiting it calls `handler`, which sends it and has the options. */
interface Statement extends PromiseLike<unknown> {
  readonly strings: readonly string[];
  handler?: (statement: Statement) => void;
  reject(error: unknown): void;
}

export interface HeldStatement {
  readonly text: string;
  /** Its connection. */
  readonly sql: Sql;
  /** True if the server refuses it for a pruned height, which the server also logs as an error. */
  isRefused(): PromiseLike<boolean>;
  send(): void;
  fail(error: unknown): void;
}

export class StatementGate {
  /** Set within an answer, and tells whether its statements can still be held. Background work is never held. */
  readonly #answering = new AsyncLocalStorage<() => boolean>();
  readonly #clients = new WeakMap<Sql, Sql>();
  /** The pools of each API that has run a query, and whether its statements can still be held. */
  readonly #isWatched = new Map<Database, boolean>();
  #onStatement: ((statement: HeldStatement) => void) | null = null;

  /** Takes over the pools of this process permanently. A mock would record every call. */
  constructor() {
    const gate = this;
    const { query } = Database.prototype;
    const { use } = Pool.prototype;
    Database.prototype.query = function (name, run) {
      if (!gate.#isWatched.has(this)) gate.#isWatched.set(this, true);
      const isWatched = () => gate.#isWatched.get(this)!;
      return gate.#answering.run(isWatched, () => query.call(this, name, run)) as never;
    };
    // Its own timeout is two seconds.
    Database.prototype.queryTip = Database.prototype.query;
    Pool.prototype.use = function (_, work) {
      if (!gate.#answering.getStore()?.()) return use.call(this, PATIENCE_MS, work) as never;
      let keepOpen: NodeJS.Timeout | undefined;
      const watched: typeof work = (sql, isUsable) => {
        keepOpen = setInterval(() => sql`select`.catch(() => undefined), KEEP_OPEN_MS);
        return work(gate.#clientOf(sql as Sql) as typeof sql, isUsable);
      };
      return use.call(this, PATIENCE_MS, watched).finally(() => clearInterval(keepOpen)) as never;
    };
    // Held answers share a connection, instead of waiting for it.
    QueryQueue.prototype.run = (_, run) => run();
  }

  /** Runs a part of an answer, whose statements may be held. */
  watch<T>(work: () => T): T {
    return this.#answering.run(() => true, work);
  }

  /** A subscriber reads on, or reconnects. Its statements must not be taken for those of a later API's answer. */
  ignoreEarlierApis(): void {
    for (const database of this.#isWatched.keys()) this.#isWatched.set(database, false);
  }

  /** Lets `position` statements of an answer pass, and holds the next. Null if the answer ends first. */
  async hold(position: number, answer: Promise<unknown>): Promise<HeldStatement | null> {
    const passed: string[] = [];
    const held = new Promise<HeldStatement>((resolve) => {
      this.#onStatement = (statement) => {
        const isNew = passed.filter((text) => text === statement.text).length < MAX_REPEATS;
        if (!isNew || passed.push(statement.text) <= position) return statement.send();
        this.#onStatement = null;
        resolve(statement);
      };
    });
    const first = await Promise.race([held, answer.then(() => null)]);
    this.#onStatement = null;
    return first;
  }

  /** Always the same for a connection, because a standby remembers what each one has seen. */
  #clientOf(sql: Sql): Sql {
    const unsafe = (...args: Parameters<Sql['unsafe']>) => this.#intercept(sql, sql.unsafe(...args) as never);
    const client =
      this.#clients.get(sql) ??
      new Proxy(sql, {
        apply: (_, self, args) => this.#intercept(sql, Reflect.apply(sql, self, args)),
        get: (_, name) => (name === 'unsafe' ? unsafe : Reflect.get(sql, name)),
      });
    this.#clients.set(sql, client);
    return client;
  }

  #intercept(sql: Sql, statement: Statement): Statement {
    const { handler } = statement;
    // An identifier or a list of values.
    if (handler === undefined) return statement;
    const isWatched = this.#answering.getStore();
    const fail = (error: unknown) => statement.reject(error);
    const hold = () => {
      const text = statement.strings.join('?').replace(/\s+/g, ' ').trim();
      const isRefused = () =>
        statement.then(
          () => false,
          ({ code }) => code === 'PT410',
        );
      if (this.#onStatement === null || !isWatched?.()) handler(statement);
      else this.#onStatement({ text, sql, isRefused, send: () => handler(statement), fail });
    };
    statement.handler = Object.assign(hold, handler);
    return statement;
  }
}

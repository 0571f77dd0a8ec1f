import { setMaxListeners } from 'node:events';
import { afterAwake, type Clock } from '../../clock.ts';
import { connectTo } from './connect.ts';
import type { Client, Connection, TypeMap } from './connection.ts';
import { AbandonedStatement, errorCode, LostConnection, READ_ONLY, Refusal, standbyRefusal } from './errors.ts';
import type { SessionOptions } from './session.ts';
import { type DatabaseTarget, type Endpoint, parseDatabaseUrl, parseReadUrl } from './url.ts';

export interface PoolOptions<Types extends TypeMap> {
  readonly url: string;
  /** For a URL that lists standbys: the index of the one host to use. */
  readonly standbyIndex?: number | undefined;
  readonly session: SessionOptions;
  /** The maximum number of connections. When all are busy, statements are pipelined on the least busy one. */
  readonly size: number;
  /** Close even the last connection after this many seconds without a statement; 0 for never. */
  readonly idleTimeoutS: number;
  readonly types: Types;
  readonly clock: Clock;
}

interface Slot<Types extends TypeMap> {
  readonly opening: Promise<Connection<Types>>;
  /** Undefined while it is being opened. */
  connection?: Connection<Types>;
  users: number;
  lastUsedMs: number;
}

/**
 * A spare connection is closed once it has been unused for this long, because it holds about 3 MB in the server.
 * One that is needed at every scrape, usually every 15 s, stays open.
 */
const SPARE_IDLE_MS = 16_000;
const SPARE_CHECK_MS = 4_000;
const SPARE_CLOSE_TIMEOUT_S = 1;

/** Connections to the server of a URL, opened on demand. Each one is checked and configured before its first use. */
export class Pool<Types extends TypeMap> {
  readonly #options: PoolOptions<Types>;
  readonly #slots = new Set<Slot<Types>>();
  readonly #closing = new AbortController();
  /** The host that worked last. It is tried first, so a dead host costs one timeout and not one per connection. */
  #preferred = '';
  #cancelSpareCheck: (() => void) | undefined;

  /** @throws DATABASE_URL_INVALID */
  constructor(options: PoolOptions<Types>) {
    parseTarget(options);
    this.#options = options;
    setMaxListeners(options.size + 1, this.#closing.signal);
  }

  /**
   * Runs `work` on one connection. After `timeoutMs` the server counts as hung, and all open connections are dropped.
   * @param work `isUsable` tells whether its connection is still open
   * @throws Refusal, LostConnection, or the error of the system or the statement
   */
  async use<T>(timeoutMs: number, work: (sql: Client<Types>, isUsable: () => boolean) => Promise<T>): Promise<T> {
    const slot = this.#pick();
    let cancelTimer = (): void => undefined;
    const late = new Promise<never>((_, reject) => {
      cancelTimer = afterAwake(this.#options.clock, timeoutMs, () => {
        reject(new LostConnection(`no reply within ${timeoutMs} ms`));
        this.reset();
      });
    });
    slot.users++;
    try {
      const connection = slot.connection ?? (await Promise.race([slot.opening, late]));
      return await Promise.race([late, connection.guard((sql) => work(sql, () => connection.isUsable))]);
    } catch (error) {
      if (error instanceof AbandonedStatement) {
        slot.connection?.destroy();
        throw error.cause;
      }
      if (errorCode(error) !== READ_ONLY || this.#options.session.isReadOnly) throw error;
      // The host name may lead to the primary next time.
      this.reset();
      throw standbyRefusal(error);
    } finally {
      slot.users--;
      slot.lastUsedMs = this.#options.clock.monotonicMs();
      cancelTimer();
    }
  }

  /** Drops all open connections. Attempts to connect go on: they have their own timeout. */
  reset(): void {
    for (const { connection } of this.#slots) connection?.destroy();
  }

  /** Waits at most `timeoutS` seconds for running statements. */
  async close(timeoutS: number): Promise<void> {
    this.#closing.abort(new LostConnection('the connection pool is closed'));
    this.#cancelSpareCheck?.();
    await Promise.all([...this.#slots].map(({ connection }) => connection?.close(timeoutS)));
  }

  #pick(): Slot<Types> {
    this.#closing.signal.throwIfAborted();
    let best: Slot<Types> | undefined;
    for (const slot of this.#slots) {
      if (slot.connection?.isUsable === false) this.#slots.delete(slot);
      else if (best === undefined || load(slot) < load(best)) best = slot;
    }
    return best !== undefined && (best.users === 0 || this.#slots.size >= this.#options.size) ? best : this.#addSlot();
  }

  #addSlot(): Slot<Types> {
    const slot: Slot<Types> = { opening: this.#connect(), users: 0, lastUsedMs: this.#options.clock.monotonicMs() };
    this.#slots.add(slot);
    slot.opening.then(
      (connection) => {
        slot.connection = connection;
        this.#closeSpares();
      },
      () => this.#slots.delete(slot),
    );
    return slot;
  }

  /** Repeats until one open connection is left. That is the oldest, which `#pick` prefers. */
  #closeSpares(): void {
    const { clock } = this.#options;
    const spares = [...this.#slots].filter(({ connection }) => connection?.isUsable).slice(1);
    if (spares.length === 0 || this.#closing.signal.aborted) return;
    for (const slot of spares) {
      if (slot.users > 0 || clock.monotonicMs() - slot.lastUsedMs < SPARE_IDLE_MS) continue;
      this.#slots.delete(slot);
      void slot.connection?.close(SPARE_CLOSE_TIMEOUT_S);
    }
    this.#cancelSpareCheck?.();
    this.#cancelSpareCheck = clock.after(SPARE_CHECK_MS, () => this.#closeSpares());
  }

  /** Tries the hosts in turn. The URL is parsed each time, so rotated certificates and password files take effect. */
  async #connect(): Promise<Connection<Types>> {
    const server = parseTarget(this.#options);
    const { signal } = this.#closing;
    const checksPoolMode = ![...this.#slots].some(({ connection }) => connection?.isUsable);
    const errors: unknown[] = [];
    for (const endpoint of orderEndpoints(server.endpoints, this.#preferred, server.isRandomOrder)) {
      signal.throwIfAborted();
      try {
        const connection = await connectTo({ ...this.#options, server, endpoint, checksPoolMode, signal });
        this.#preferred = keyOf(endpoint);
        return connection;
      } catch (error) {
        errors.push(error);
      }
    }
    // A permanent refusal tells the operator most, then a temporary one, then an unreachable host.
    const refusals = errors.filter((error) => error instanceof Refusal);
    throw refusals.find(({ isTemporary }) => !isTemporary) ?? refusals[0] ?? errors[0];
  }
}

function parseTarget({ url, standbyIndex }: Pick<PoolOptions<TypeMap>, 'url' | 'standbyIndex'>): DatabaseTarget {
  if (standbyIndex === undefined) return parseDatabaseUrl(url);
  const target = parseReadUrl(url);
  return { ...target, endpoints: [target.endpoints[standbyIndex]!] };
}

/** An open connection is preferred to one that is still being opened. */
function load<Types extends TypeMap>({ connection, users }: Slot<Types>): number {
  return connection === undefined ? users + 0.5 : users;
}

function orderEndpoints(endpoints: readonly Endpoint[], preferred: string, isRandom: boolean): Endpoint[] {
  const ranked = endpoints.map((endpoint, index) => {
    return { endpoint, rank: keyOf(endpoint) === preferred ? -1 : isRandom ? Math.random() : index };
  });
  return ranked.sort((a, b) => a.rank - b.rank).map(({ endpoint }) => endpoint);
}

function keyOf({ address, port }: Endpoint): string {
  return `${address}:${port}`;
}

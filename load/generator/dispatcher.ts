import { exponentialDelayMs } from '#runtime/util/backoff.ts';
import { Connection } from './connection.ts';

/** The pause of a node that did not answer. It doubles up to the maximum. */
const BACKOFF_MS = 50;
const MAX_BACKOFF_MS = 1_000;
/** After a burst of 100 ms, a node gets 2,000 new connections a second, so that its listen queue does not overflow. */
const CONNECT_MS = 0.5;
const CONNECT_BURST_MS = 100;

interface DispatcherOptions<T> {
  readonly urls: readonly string[];
  /** To all nodes together. */
  readonly connections: number;
  /** The most items in one request. */
  readonly batch: number;
  /** Resolves to false if the node should get a pause. It never rejects. */
  send(items: T[], connection: Connection, node: number): Promise<boolean>;
}

interface Target {
  readonly all: Connection[];
  readonly idle: Connection[];
  failures: number;
  /** The earliest times of the next request and the next new connection. */
  resumeMs: number;
  connectMs: number;
}

/** Sends queued items to the nodes in turn, and passes over a node that is paused or has no free connection. */
export class Dispatcher<T> {
  /** Oldest first. Its owner limits it. */
  queue: T[] = [];
  readonly #options: DispatcherOptions<T>;
  readonly #targets: Target[];
  readonly #retries: T[] = [];
  #turn = 0;

  constructor(options: DispatcherOptions<T>) {
    this.#options = options;
    this.#targets = options.urls.map(() => ({ all: [], idle: [], failures: 0, resumeMs: 0, connectMs: 0 }));
  }

  /** Sends the item before all that are queued. */
  retry(item: T): void {
    this.#retries.push(item);
  }

  flush(): void {
    if (this.#retries.length > 0) this.queue = this.#retries.splice(0).concat(this.queue);
    const nowMs = performance.now();
    let taken = 0;
    for (let passed = 0; passed < this.#targets.length && taken < this.queue.length;) {
      const node = this.#turn++ % this.#targets.length;
      const connection = this.#connectionTo(node, nowMs);
      passed = connection === undefined ? passed + 1 : 0;
      if (connection === undefined) continue;
      void this.#send(this.queue.slice(taken, taken + this.#options.batch), connection, node);
      taken += this.#options.batch;
    }
    this.queue.splice(0, taken);
  }

  close(): void {
    for (const connection of this.#targets.splice(0).flatMap(({ all }) => all)) connection.close();
  }

  #connectionTo(node: number, nowMs: number): Connection | undefined {
    const { urls, connections } = this.#options;
    const target = this.#targets[node]!;
    if (nowMs < target.resumeMs) return undefined;
    if (target.idle.length > 0) return target.idle.pop();
    if (target.all.length >= connections / urls.length || nowMs < target.connectMs) return undefined;
    target.connectMs = Math.max(target.connectMs, nowMs - CONNECT_BURST_MS) + CONNECT_MS;
    target.all.push(new Connection(urls[node]!));
    return target.all.at(-1);
  }

  async #send(items: T[], connection: Connection, node: number): Promise<void> {
    const target = this.#targets[node]!;
    const isWell = await this.#options.send(items, connection, node);
    target.idle.push(connection);
    if (isWell) target.failures = 0;
    // Requests that fail together count once.
    else if (performance.now() >= target.resumeMs) {
      target.resumeMs = performance.now() + exponentialDelayMs(target.failures++, BACKOFF_MS, MAX_BACKOFF_MS);
    }
  }
}

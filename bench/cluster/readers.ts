import { availableParallelism } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { Connection } from '#load/generator/connection.ts';
import { Tally } from './tally.ts';
import type { Refusals } from './window.ts';

/** Enough to keep the machine busy, and well within a node's limit on connections. */
const READERS_PER_NODE = Math.min(256, 4 * Math.max(2, availableParallelism()));

export interface Query {
  readonly path: string;
  nextBody(node: number): string;
}

export interface ReadFigures {
  /** Successful ones, of all nodes. */
  readonly reads_per_s: number;
  readonly read_latency_ms: { readonly p50: number; readonly p99: number };
}

/** Clients that each send a query as soon as their last one is answered. They start at once. */
export class Readers {
  readonly #connections: Connection[] = [];
  readonly #tally = new Tally();
  #isClosed = false;

  constructor(urls: readonly string[], query: Query) {
    for (const [node, url] of urls.entries()) {
      for (let reader = 0; reader < READERS_PER_NODE; reader++) void this.#run(url, node, query);
    }
  }

  async measure(seconds: number): Promise<ReadFigures & { refused: Refusals }> {
    const startMs = performance.now();
    this.#tally.reset();
    await sleep(1_000 * seconds);
    const { count, latency_ms, refused } = this.#tally.figures();
    return { reads_per_s: (1_000 * count) / (performance.now() - startMs), read_latency_ms: latency_ms, refused };
  }

  close(): void {
    this.#isClosed = true;
    for (const connection of this.#connections) connection.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  async #run(url: string, node: number, query: Query): Promise<void> {
    const connection = new Connection(url);
    this.#connections.push(connection);
    while (!this.#isClosed) {
      const sentMs = performance.now();
      const { status } = await connection.request(query.path, query.nextBody(node));
      if (status === 200) this.#tally.succeed(performance.now() - sentMs);
      else this.#tally.refuse(`read: HTTP ${status}`);
    }
  }
}

import { tooManyRequests } from './limiter.ts';
import { type LanesOptions, QueryLanes } from './query-lanes.ts';

/** A query that a standby has received cannot give up its place, so only this share of the places goes to them. */
const STANDBY_SHARE = 0.75;

interface QueueOptions extends LanesOptions {
  /** Running and waiting, on all servers. */
  readonly maxQueries: number;
}

/** Shares the places in the queue among the kinds of queries, so a slow kind cannot shut out the others. */
export class QueryQueue {
  readonly #options: QueueOptions;
  readonly #primary: QueryLanes;
  readonly #standbys: QueryLanes;
  #admitted = 0;

  constructor(options: QueueOptions) {
    this.#options = options;
    this.#primary = new QueryLanes(options);
    this.#standbys = new QueryLanes({ ...options, connections: Math.ceil(options.maxQueries * STANDBY_SHARE) });
  }

  /** Counts a query towards the limit. At the limit, it takes the last place of a longer lane. @throws RPC_BUSY */
  async admit<T>(name: string, query: () => Promise<T>): Promise<T> {
    if (this.#admitted >= this.#options.maxQueries) this.#makeRoom(name);
    this.#admitted++;
    try {
      return await query();
    } finally {
      this.#admitted--;
    }
  }

  /** Runs an admitted query when a connection to the primary is free for it. @throws RPC_BUSY */
  run<T>(name: string, query: () => Promise<T>): Promise<T> {
    return this.#primary.run(name, query);
  }

  /** Runs an admitted query when the standbys may take it. @throws RPC_BUSY */
  runOnStandby<T>(name: string, query: () => Promise<T>): Promise<T> {
    return this.#standbys.run(name, query);
  }

  #makeRoom(name: string): void {
    const refusal = tooManyRequests('rpc.max_concurrent_queries', this.#options.maxQueries);
    const lines = [...this.#primary.lines, ...this.#standbys.lines].sort((a, b) => b.waiting.length - a.waiting.length);
    const own = lines.find((line) => line.name === name)?.waiting.length ?? 0;
    const longest = lines[0]?.waiting ?? [];
    if (longest.length <= own + 1) throw refusal;
    longest.at(-1)!.refuse(refusal);
  }
}

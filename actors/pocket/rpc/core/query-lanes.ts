import { afterAwake, type Clock } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';

export interface LanesOptions {
  readonly connections: number;
  readonly maxWaitMs: number;
  readonly clock: Clock;
}

interface Waiter {
  start(): void;
  refuse(error: CodedError): void;
}

/** The queries of one name. */
interface Lane {
  running: number;
  /** When it last got a connection. A new lane comes just before the latest one. */
  turn: number;
  readonly waiting: Waiter[];
}

/** Shares connections among the kinds of queries. */
export class QueryLanes {
  readonly #options: LanesOptions;
  /** Only those that have a query. */
  readonly #lanes = new Map<string, Lane>();
  #running = 0;
  #turns = 0;

  constructor(options: LanesOptions) {
    this.#options = options;
  }

  /** The waiting queries of each kind, oldest first. */
  get lines(): { name: string; waiting: readonly Waiter[] }[] {
    return [...this.#lanes].map(([name, { waiting }]) => ({ name, waiting }));
  }

  /** Runs a query when a connection is free for it. @throws RPC_BUSY */
  async run<T>(name: string, query: () => Promise<T>): Promise<T> {
    const lane = this.#lanes.get(name) ?? { running: 0, turn: this.#turns - 1, waiting: [] };
    this.#lanes.set(name, lane);
    if (this.#canStart(lane)) this.#occupy(lane);
    else await this.#wait(lane);
    try {
      return await query();
    } finally {
      lane.running--;
      this.#running--;
      this.#startNext();
    }
  }

  /** The last free connection is kept for a lane that has none. */
  #canStart({ running }: Lane): boolean {
    return this.#options.connections - this.#running > (running > 0 ? 1 : 0);
  }

  #occupy(lane: Lane): void {
    lane.running++;
    lane.turn = ++this.#turns;
    this.#running++;
  }

  #wait({ waiting }: Lane): Promise<void> {
    const { clock, maxWaitMs } = this.#options;
    return new Promise((resolve, reject) => {
      const leave = (settle: () => void): void => {
        cancel();
        waiting.splice(waiting.indexOf(waiter), 1);
        settle();
      };
      const waiter: Waiter = { start: () => leave(resolve), refuse: (error) => leave(() => reject(error)) };
      const cancel = afterAwake(clock, maxWaitMs, () => {
        const message = `No database connection was free for ${maxWaitMs} ms (rpc.database_connections). Retry shortly.`;
        waiter.refuse(new CodedError('RPC_BUSY', message));
      });
      waiting.push(waiter);
    });
  }

  /** The lane with the fewest connections goes first, and equal ones take turns. */
  #startNext(): void {
    for (const [name, lane] of this.#lanes) if (lane.running + lane.waiting.length === 0) this.#lanes.delete(name);
    const [next] = [...this.#lanes.values()]
      .filter(({ waiting }) => waiting.length > 0)
      .sort((a, b) => a.running - b.running || a.turn - b.turn);
    if (next === undefined || !this.#canStart(next)) return;
    this.#occupy(next);
    next.waiting[0]!.start();
  }
}

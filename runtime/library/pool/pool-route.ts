import { ring } from '../calls/bell.ts';
import type { Call } from '../calls/call.ts';
import type { Connection } from '../calls/connection.ts';
import { MAX_POOL_BYTES } from '../calls/outbox.ts';
import type { Route } from '../calls/route.ts';
import { KIND } from '../calls/tally.ts';
import type { Pool } from './pool.ts';

/**
 * Gives the calls of the supervisor's thread straight to a pool. They count in the tally of the link to its router, so
 * that a stop waits for them like any others.
 */
export class PoolRoute implements Route {
  readonly connection: Connection;
  readonly #pool: Pool;
  readonly #maxPending: number;

  constructor(connection: Connection, pool: Pool, maxPending: number) {
    this.connection = connection;
    this.#pool = pool;
    this.#maxPending = maxPending;
    pool.onEnd = (origin) => {
      if (origin === '') {
        connection.sent.begin(KIND.request, 0);
        connection.sent.finish(KIND.request);
        ring(connection.member.bell);
      }
      connection.changed();
    };
  }

  loadOf(): Pool['load'] {
    return this.#pool.load;
  }

  get isReady(): boolean {
    return this.#pool.load.messages < this.#maxPending && this.#pool.load.bytes < MAX_POOL_BYTES;
  }

  post(call: Call): boolean {
    if (!this.connection.accept(KIND.request)) return false;
    this.connection.sent.post(KIND.request);
    this.#pool.submit(call, '');
    return true;
  }

  trim(): void {
    // The pool keeps each call until it has ended.
  }

  recall(): Call[] {
    return this.#pool.recall();
  }
}

import { getBalance } from '#api/routes/holders/accounts.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { recordMs } from '../record/histogram.ts';
import type { Connection } from './connection.ts';
import { Dispatcher } from './dispatcher.ts';
import type { LoadStep } from './step.ts';

/** A quarter of a node's default `rpc.max_concurrent_requests`. */
const CONNECTIONS_PER_NODE = 64;

interface Read {
  readonly address: Uint8Array;
  readonly step: LoadStep;
  readonly dueMs: number;
}

/** Reads balances. A read that a node answers with an error is not repeated. */
export class Reader {
  readonly dispatcher: Dispatcher<Read>;
  readonly #now: () => number;
  #inFlight = 0;

  constructor(urls: readonly string[], now: () => number) {
    this.#now = now;
    const send = ([read]: Read[], connection: Connection): Promise<boolean> => this.#send(read!, connection);
    this.dispatcher = new Dispatcher({ urls, connections: CONNECTIONS_PER_NODE * urls.length, batch: 1, send });
  }

  get awaited(): number {
    return this.#inFlight + this.dispatcher.queue.length;
  }

  async #send({ address, step, dueMs }: Read, connection: Connection): Promise<boolean> {
    this.#inFlight++;
    const request = () => connection.request(getBalance.path, `{"address":"${toHex(address)}"}`);
    // The node may have just closed the connection as idle.
    const status = (await request()).status || (await request()).status;
    this.#inFlight--;
    if (status !== 200) return false;
    step.reads.answered++;
    recordMs(step.reads.latency, this.#now() - dueMs);
    return true;
  }
}

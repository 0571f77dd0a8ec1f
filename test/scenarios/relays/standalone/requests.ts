import { Agent, request } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { VIA } from '#actors/pocket/gateway/core/client-request.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { encodeHttpRequest } from '#chain/relays/relay.ts';
import { until } from '#test/support/command.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { WAIT_MS } from './deployment.ts';

/** Equal calls would share a relay without `no-cache`. */
const HEADERS = { 'cache-control': 'no-cache', 'content-type': 'application/json' };
/** Longer than the gateway's retries. */
const TIMEOUT_MS = WAIT_MS + 10_000;
/** Each round of this many requests has one write and one batch. */
const ROUND = 10;
const BATCH = 5;

/** A request that was not answered by the service. */
export interface Failure {
  readonly fromMs: number;
  readonly toMs: number;
  readonly writes: boolean;
  /** The gateway's status and code, or the connection error. */
  readonly what: string;
}

/** A steady load of requests, each of which is identifiable in the servicers' logs. */
export class Requests {
  /** The hex SHA-256 of each answered relay's payload. */
  readonly answered = new Set<string>();
  readonly failures: Failure[] = [];
  readonly #url: string;
  /** Without a timeout, the server could close an idle connection just as a request is sent. */
  readonly #agent = new Agent({ keepAlive: true, timeout: 4_000 });
  readonly #running: Promise<void>[];
  readonly #inFlight = new Set<Promise<void>>();
  #isOver = false;
  #id = 0;

  /** @param rate requests per second */
  constructor(url: string, rate: number, clients: number) {
    this.#url = url;
    this.#running = Array.from({ length: clients }, () => this.#runClient((clients * 1_000) / rate));
  }

  /** Resolves when a round of new requests has ended, and every earlier one. */
  async round(): Promise<void> {
    const goal = this.#id + ROUND;
    await until('more requests', () => this.#id >= goal, TIMEOUT_MS);
    await Promise.all(this.#inFlight);
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#running);
    this.#agent.destroy();
  }

  async #runClient(intervalMs: number): Promise<void> {
    while (!this.#isOver) {
      const next = sleep(Math.random() * 2 * intervalMs);
      const sending = this.#sendNext();
      this.#inFlight.add(sending);
      await sending;
      this.#inFlight.delete(sending);
      await next;
    }
  }

  async #sendNext(): Promise<void> {
    const id = ++this.#id;
    const writes = id % ROUND === 0;
    const call = (one: number) => ({ jsonrpc: '2.0', id: `${id}.${one}`, method: 'eth_gasPrice', params: [] });
    // Anvil rejects it, which still counts as a response.
    const writing = { ...call(0), method: 'eth_sendRawTransaction', params: ['0x00'] };
    const calls = id % ROUND === 1 ? Array.from({ length: BATCH }, (_, one) => call(one)) : writes ? writing : call(0);
    const body = Buffer.from(JSON.stringify(calls));
    const fromMs = performance.now();
    const what = await this.#send(body, [calls].flat().length, `"${id}.0"`);
    if (what !== 'answered') this.failures.push({ fromMs, toMs: performance.now(), writes, what });
    else this.answered.add(payloadHash(body));
  }

  #send(body: Buffer, calls: number, id: string): Promise<string> {
    return new Promise((resolve) => {
      const lost = ({ code, message }: NodeJS.ErrnoException): void => resolve(`connection: ${code ?? message}`);
      const options = { method: 'POST', agent: this.#agent, timeout: TIMEOUT_MS, headers: HEADERS };
      const outgoing = request(this.#url, options, (incoming) => {
        const chunks: Buffer[] = [];
        incoming.on('data', (chunk: Buffer) => chunks.push(chunk));
        incoming.on('error', lost);
        incoming.on('end', () => {
          const text = Buffer.concat(chunks).toString();
          const isAnswer = incoming.statusCode === 200 && text.includes(id) && text.split('"id"').length === calls + 1;
          // The rest of an error has the request's ID, which would keep equal failures from being counted together.
          const message = /"message":"([^"]*)"/.exec(text)?.[1] ?? text.slice(0, 300);
          resolve(isAnswer ? 'answered' : `${incoming.statusCode} ${message}`);
        });
      });
      outgoing.on('timeout', () => outgoing.destroy(new Error('no answer')));
      outgoing.on('error', lost);
      outgoing.end(body);
    });
  }
}

/** The hash of the request as the gateway relays it: without hop-by-hop headers, and with `via`. */
function payloadHash(body: Uint8Array): string {
  const headers = [...Object.entries(HEADERS).map(([name, value]) => ({ name, value })), VIA];
  return toHex(sha256(encodeHttpRequest({ method: 'POST', path: '/', headers, body })));
}

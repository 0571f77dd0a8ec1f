/** A proxy that behaves like a public endpoint of either kind of chain. */

import { createServer, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { HttpClient } from '#runtime/io/http/client.ts';
import { type Random, seededRandom } from '#runtime/random.ts';
import { listenLocally } from '#test/support/http.ts';

const LONGEST_DELAY_MS = 400;
const LIMIT_MS = 1_000;
const OUTAGE_MS = 2_000;

/** A fault whose field is absent does not occur. A share is the probability for each request. */
export interface Faults {
  /** A backend that is `blocks` behind answers. */
  readonly lag?: { readonly share: number; readonly blocks: number };
  /** Half of these requests reach the node before they fail. */
  readonly failShare?: number;
  readonly delayShare?: number;
  /** After this many requests, all are refused for a second. So the limit is reached on a slow machine too. */
  readonly burst?: number;
  /** After this many requests, all fail for two seconds, once. */
  readonly outageAfter?: number;
  readonly maxBodyBytes?: number;
  /** One transaction of this many is accepted, however often it is sent, but never forwarded. */
  readonly dropEvery?: number;
  /** Older blocks of a Cosmos chain are hidden. */
  readonly keptBlocks?: number;
  /** The blocks from this height on are not hidden, however old. */
  readonly keptFrom?: number;
}

export type Fault = 'lagged' | 'failed' | 'delayed' | 'limited' | 'tooLarge' | 'dropped' | 'pruned';

export interface Reply {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body: string;
}

export interface Exchange {
  readonly path: string;
  readonly body: string;
  /** How far the backend that got this request is behind. */
  readonly lagBlocks: number;
  readonly keptBlocks: number | undefined;
  readonly keptFrom: number | undefined;
  count(fault: Fault): void;
  forward(body?: string): Promise<Reply>;
}

/** What differs between the two kinds of chain. */
export interface Dialect {
  /** The transaction in hex, if the request sends one. */
  transactionIn(exchange: Exchange): string | undefined;
  readonly accepted: Reply;
  /** An internal error, in the API's own format. */
  readonly failure: Reply;
  answer(exchange: Exchange): Promise<Reply>;
}

export function jsonReply(json: unknown, status = 200): Reply {
  return { status, body: JSON.stringify(json) };
}

/** Lag, failures, delays and a rate limit, each of a random strength. */
export function randomFaults({ fraction }: Random): Faults {
  const between = (low: number, high: number): number => low + (high - low) * fraction();
  return {
    lag: { share: between(0.2, 0.5), blocks: Math.floor(between(1, 7)) },
    failShare: between(0.03, 0.12),
    delayShare: between(0.03, 0.1),
    burst: Math.floor(between(60, 120)),
    outageAfter: Math.floor(between(20, 60)),
  };
}

export class FaultyProxy {
  url = '';
  faults: Faults = {};
  /** A request without these gets status 401. */
  requiredHeaders: Readonly<Record<string, string>> = {};
  /** Replaces the body of each response. */
  alter = (_request: string, response: string): string => response;
  /** How often each fault has occurred. */
  readonly counts: Partial<Record<Fault, number>> = {};
  /** Every transaction that was sent, in hex, and whether it was dropped. */
  readonly transactions = new Map<string, boolean>();
  readonly #node: HttpClient;
  readonly #dialect: Dialect;
  readonly #random: Random;
  #served = 0;
  #limitedUntilMs = 0;
  #downUntilMs = 0;
  readonly #server = createServer(async (request, response) => {
    try {
      const sent = await text(request);
      const { status, headers, body } = await this.#respond(request, sent);
      response.writeHead(status, headers).end(this.alter(sent, body));
    } catch {
      response.destroy();
    }
  });

  private constructor(target: string, dialect: Dialect, random: Random) {
    this.#node = new HttpClient(target, { connections: 8, maxBytes: 2 ** 26 });
    this.#dialect = dialect;
    this.#random = random;
  }

  /** It has no faults at first. */
  static async start(target: string, dialect: Dialect, random = seededRandom(0n)): Promise<FaultyProxy> {
    const proxy = new FaultyProxy(target, dialect, random);
    proxy.url = await listenLocally(proxy.#server);
    return proxy;
  }

  close(): void {
    this.#server.close().closeAllConnections();
    void this.#node.close();
  }

  async #respond(request: IncomingMessage, body: string): Promise<Reply> {
    const refusal = this.#refuse(request, body);
    if (refusal !== undefined) return refusal;
    const { lag, failShare, delayShare, keptBlocks, keptFrom } = this.faults;
    const isFailing = this.#draw('failed', failShare);
    if (isFailing && this.#random.fraction() < 0.5) return this.#fail(request);
    const reply = await this.#answer({
      path: request.url!,
      body,
      lagBlocks: this.#draw('lagged', lag?.share) ? lag!.blocks : 0,
      keptBlocks,
      keptFrom,
      count: (fault) => this.#count(fault),
      forward: (sent = body) => this.#forward(request, sent),
    });
    if (this.#draw('delayed', delayShare)) await sleep(LONGEST_DELAY_MS * this.#random.fraction());
    return isFailing ? this.#fail(request) : reply;
  }

  #refuse({ headers }: IncomingMessage, body: string): Reply | undefined {
    const { burst = Infinity, outageAfter, maxBodyBytes = Infinity } = this.faults;
    const nowMs = performance.now();
    if (Object.entries(this.requiredHeaders).some(([name, value]) => headers[name] !== value))
      return { status: 401, body: 'Unauthorized' };
    if (nowMs < this.#downUntilMs) return { status: 503, body: 'Service Unavailable' };
    if (nowMs < this.#limitedUntilMs) {
      this.#count('limited');
      return { status: 429, headers: { 'retry-after': String(LIMIT_MS / 1_000) }, body: 'Too Many Requests' };
    }
    if (++this.#served % burst === 0) this.#limitedUntilMs = nowMs + LIMIT_MS;
    if (this.#served === outageAfter) this.#downUntilMs = nowMs + OUTAGE_MS;
    if (body.length <= maxBodyBytes) return undefined;
    this.#count('tooLarge');
    return { status: 413, body: 'Request Entity Too Large' };
  }

  async #answer(exchange: Exchange): Promise<Reply> {
    const { dropEvery } = this.faults;
    const sent = this.#dialect.transactionIn(exchange);
    if (sent !== undefined && !this.transactions.has(sent)) {
      const isDropped = dropEvery !== undefined && this.transactions.size % dropEvery === 1;
      this.transactions.set(sent, isDropped);
      if (isDropped) this.#count('dropped');
    }
    return this.transactions.get(sent ?? '') ? this.#dialect.accepted : this.#dialect.answer(exchange);
  }

  #fail(request: IncomingMessage): Reply {
    const way = this.#random.fraction();
    if (way < 1 / 3) request.socket.destroy();
    return way < 2 / 3 ? { status: 502, body: '<html>Bad Gateway</html>' } : this.#dialect.failure;
  }

  async #forward({ method, url }: IncomingMessage, sent: string): Promise<Reply> {
    const { status, headers, body } = await this.#node.call({
      method: method!,
      path: url!,
      headers: ['content-type', 'application/json'],
      body: method === 'POST' ? Buffer.from(sent) : null,
      timeoutMs: 60_000,
    });
    const position = Object.entries(headers).filter(([name]) => name.startsWith('potoroo-'));
    return { status, headers: Object.fromEntries(position) as Reply['headers'], body: new TextDecoder().decode(body) };
  }

  #draw(fault: Fault, share = 0): boolean {
    const occurs = this.#random.fraction() < share;
    if (occurs) this.#count(fault);
    return occurs;
  }

  #count(fault: Fault): void {
    this.counts[fault] = (this.counts[fault] ?? 0) + 1;
  }
}

import { setTimeout as sleep } from 'node:timers/promises';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import type { Head } from '../core/chain.ts';
import { isOutage, Repeats } from '../core/repeats.ts';
import { rateLimitPauseMs } from '../core/retry-after.ts';

/** The others wait in order, so none is sent into a pause. Each job has only a few, which bounds the queue. */
const MAX_IN_FLIGHT = 4;
/** A request fails if rate limits would hold it for longer. The pause still applies to the next one. */
const MAX_WAIT_MS = 90_000;
/** An endpoint whose latest block is older is compared with the others, at most once in this time. */
const STALE_MS = 30_000;
const WARNING_INTERVAL_MS = 30_000;

/** The endpoint works, but another one may have more history. */
const LACKING = ['IBC_ENDPOINT_ERROR', 'IBC_PACKET_UNAVAILABLE', 'HEIGHT_PRUNED', 'CHECKPOINT_NOT_FOUND'];

export type Warn = (code: string, message: string) => void;

interface Endpoint<Client> {
  /** Without the path, which may hold an API key. */
  readonly host: string;
  readonly client: Client;
  resumeAtMs: number;
  refusals: number;
}

/**
 * The nodes of one chain. Requests go to one of them until it fails, so that successive reads agree.
 * A client's errors give the HTTP `status` and `retryAfter` in their data.
 */
export class Endpoints<Client extends { close(): Promise<void>; leaveNode?(): void }> {
  readonly #all: readonly Endpoint<Client>[];
  readonly #warn: Warn;
  readonly #warnedAtMs = new Map<string, number>();
  readonly #closing = new AbortController();
  readonly #waiting: (() => void)[] = [];
  #inFlight = 0;
  #hasServed = false;
  #current: Endpoint<Client>;
  #nextComparisonMs = 0;

  constructor(urls: readonly string[], connect: (url: string, index: number) => Client, warn: Warn = () => undefined) {
    this.#all = urls.map((url, index) => ({
      host: new URL(url).host,
      client: connect(url, index),
      resumeAtMs: 0,
      refusals: 0,
    }));
    this.#current = this.#all[0]!;
    this.#warn = warn;
  }

  /** Aborts when the endpoints are closed. */
  get signal(): AbortSignal {
    return this.#closing.signal;
  }

  /** @param request may be repeated, also on another endpoint @throws its errors, and IBC_ENDPOINT_LIMITED */
  async call<T>(request: (client: Client) => Promise<T>): Promise<T> {
    const deadlineMs = performance.now() + MAX_WAIT_MS;
    const repeats = new Repeats();
    for (;;) {
      try {
        return await this.#inTurn(() => this.#tryEach(request, deadlineMs));
      } catch (error) {
        const pauseMs = repeats.nextPauseMs(error, this.#hasServed);
        if (pauseMs === null || this.signal.aborted) throw error;
        await sleep(pauseMs, undefined, { signal: this.signal });
        this.#current.client.leaveNode?.();
      }
    }
  }

  async #inTurn<T>(send: () => Promise<T>): Promise<T> {
    if (this.#inFlight < MAX_IN_FLIGHT) this.#inFlight++;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await send();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#inFlight--;
      else next();
    }
  }

  /** Reads the latest block. A stalled node answers every request, so only its age shows that another one is better. */
  async head<T extends Head>(request: (client: Client) => Promise<T>): Promise<T> {
    let best = await this.call(request);
    const isStale = Date.now() - Number(best.timeNs / NS_PER_MS) > STALE_MS;
    if (!isStale || performance.now() < this.#nextComparisonMs) return best;
    this.#nextComparisonMs = performance.now() + STALE_MS;
    // The current one is asked again too, because it may be a load balancer.
    for (const endpoint of this.#inOrder().filter(({ resumeAtMs }) => resumeAtMs <= performance.now())) {
      const head = await request(endpoint.client).catch(() => null);
      if (head?.chainId !== best.chainId || head.height <= best.height) continue;
      this.#switchTo(endpoint, 'is behind');
      best = head;
    }
    return best;
  }

  /** Leaves the current endpoint, because its response has turned out to be false. */
  failOver(): void {
    this.#switchTo(this.#inOrder()[1], 'returned false data');
  }

  async close(): Promise<void> {
    this.#closing.abort();
    await Promise.all(this.#all.map(({ client }) => client.close()));
  }

  async #tryEach<T>(request: (client: Client) => Promise<T>, deadlineMs: number): Promise<T> {
    const failed = new Map<Endpoint<Client>, unknown>();
    for (;;) {
      const candidates = this.#inOrder().filter((one) => !failed.has(one));
      if (candidates.length === 0)
        throw [...failed.values()].find((error) => !isOutage(error)) ?? failed.get(this.#current);
      const endpoint = await this.#firstReady(candidates, deadlineMs);
      try {
        const result = await request(endpoint.client);
        endpoint.refusals = 0;
        this.#hasServed = true;
        return result;
      } catch (error) {
        if (this.signal.aborted) throw error;
        if (this.#handleFailure(endpoint, error) === 'skip') failed.set(endpoint, error);
      }
    }
  }

  /**
   * Returns whether the request tries this endpoint again after its pause, or skips it.
   * @throws the error, if no other endpoint would answer differently
   */
  #handleFailure(endpoint: Endpoint<Client>, error: unknown): 'retry' | 'skip' {
    const { code, data } = toErrorRecord(error);
    if (data.status === 429 || (data.status === 503 && data.retryAfter !== undefined)) {
      this.#pause(endpoint, data.retryAfter, data.status === 429 ? 'has a rate limit' : 'is busy');
      return 'retry';
    }
    if (isOutage(error)) {
      if (endpoint === this.#current) this.#switchTo(this.#inOrder()[1], `failed with ${code}`);
      return 'skip';
    }
    if (LACKING.includes(code)) return 'skip';
    throw error;
  }

  async #firstReady(candidates: readonly Endpoint<Client>[], deadlineMs: number): Promise<Endpoint<Client>> {
    for (;;) {
      const nowMs = performance.now();
      const ready = candidates.find(({ resumeAtMs }) => resumeAtMs <= nowMs);
      if (ready !== undefined) return ready;
      const { host, resumeAtMs } = candidates.reduce((a, b) => (a.resumeAtMs <= b.resumeAtMs ? a : b));
      if (resumeAtMs > deadlineMs) {
        const problem = `The rate limit of ${host} allows no request for another ${Math.ceil((resumeAtMs - nowMs) / 1_000)} s`;
        throw new CodedError('IBC_ENDPOINT_LIMITED', `${problem}. Add fallback_urls, or use a node of your own.`);
      }
      await sleep(Math.ceil(resumeAtMs - nowMs), undefined, { signal: this.signal });
    }
  }

  #pause(endpoint: Endpoint<Client>, retryAfter: unknown, reason: string): void {
    const nowMs = performance.now();
    const pauseMs = rateLimitPauseMs(retryAfter, endpoint.refusals, Date.now());
    // Requests that were in flight together count as one refusal.
    if (endpoint.resumeAtMs <= nowMs) endpoint.refusals++;
    else if (retryAfter === undefined) return;
    endpoint.resumeAtMs = Math.max(endpoint.resumeAtMs, nowMs + pauseMs);
    this.#report('IBC_ENDPOINT_LIMITED', `${endpoint.host} ${reason}; pausing for ${Math.ceil(pauseMs / 1_000)} s`);
    const ready = this.#inOrder().find(({ resumeAtMs }) => resumeAtMs <= nowMs);
    if (endpoint === this.#current) this.#switchTo(ready, reason);
  }

  /** The current endpoint first. */
  #inOrder(): Endpoint<Client>[] {
    const index = this.#all.indexOf(this.#current);
    return [...this.#all.slice(index), ...this.#all.slice(0, index)];
  }

  #switchTo(next: Endpoint<Client> | undefined, reason: string): void {
    if (next === undefined || next === this.#current) return;
    this.#report('IBC_FAILOVER', `${this.#current.host} ${reason}; switching to ${next.host}`);
    this.#current = next;
  }

  #report(code: string, message: string): void {
    if (performance.now() - (this.#warnedAtMs.get(code) ?? -Infinity) < WARNING_INTERVAL_MS) return;
    this.#warnedAtMs.set(code, performance.now());
    this.#warn(code, message);
  }
}

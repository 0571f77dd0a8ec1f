import type { Clock } from '../clock.ts';

/**
 * V8 links each table of a Map to the one that replaces it. Once a table is in the old generation, all later ones survive
 * the young collections, with their requests. So a busy Map is replaced by a copy now and then.
 */
const RENEWAL_ADDITIONS = 1_024;

/**
 * The pending requests of a link, with one timer for all their deadlines. Nearly every request is answered in time, so
 * the timer is not cancelled with it: when it fires, it is set again for the earliest request that is still pending.
 */
export class Deadlines<T extends { readonly deadlineMs: number }> {
  readonly #clock: Clock;
  readonly #expire: (request: T) => void;
  #requests = new Map<number, T>();
  #additions = 0;
  /** When the timer fires, in monotonic time. It is never later than a pending deadline. */
  #dueMs = Number.POSITIVE_INFINITY;
  #cancel: () => void = () => undefined;

  constructor(clock: Clock, expire: (request: T) => void) {
    this.#clock = clock;
    this.#expire = expire;
  }

  get size(): number {
    return this.#requests.size;
  }

  add(id: number, request: T): void {
    if (++this.#additions > RENEWAL_ADDITIONS + 8 * this.#requests.size) {
      this.#requests = new Map(this.#requests);
      this.#additions = 0;
    }
    this.#requests.set(id, request);
    if (request.deadlineMs < this.#dueMs) this.#setTimer(request.deadlineMs);
  }

  /** Removes a request. Returns undefined if it has expired. */
  take(id: number): T | undefined {
    const request = this.#requests.get(id);
    this.#requests.delete(id);
    return request;
  }

  /** Removes all requests and cancels the timer. */
  takeAll(): T[] {
    const requests = [...this.#requests.values()];
    this.#requests.clear();
    this.#cancel();
    this.#dueMs = Number.POSITIVE_INFINITY;
    return requests;
  }

  #setTimer(dueMs: number): void {
    this.#cancel();
    this.#dueMs = dueMs;
    this.#cancel = this.#clock.after(Math.max(0, Math.round(dueMs - this.#clock.monotonicMs())), () => this.#onTimer());
  }

  #onTimer(): void {
    // A timer can fire a fraction of a millisecond early.
    const nowMs = Math.max(this.#dueMs, this.#clock.monotonicMs());
    this.#dueMs = Number.POSITIVE_INFINITY;
    let nextMs = Number.POSITIVE_INFINITY;
    for (const [id, { deadlineMs }] of this.#requests) {
      if (deadlineMs <= nowMs) this.#expire(this.take(id)!);
      else nextMs = Math.min(nextMs, deadlineMs);
    }
    if (nextMs < this.#dueMs) this.#setTimer(nextMs);
  }
}

import type { Clock } from '../../../../../runtime/clock.ts';
import type { ByteList } from '../../../chain/encoding/byte-list.ts';
import type { SubmitReply } from '../../../utility/protocol.ts';
import { sliceReply } from './encoding.ts';

/** This many transactions are worth a request of their own. */
const MAX_GATHERED = 32;
/** A submission that follows a response this closely may come from a client that was waiting for it. */
const REACTION_MS = 10;
/** The most submissions that skip gathering after it has failed. */
const MAX_BACKOFF = 64;

export interface GatherLimits {
  /** The time between requests to utility. 0 disables gathering. */
  readonly intervalMs: number;
  /** The most submissions that wait together. */
  readonly maxWaiting: number;
}

interface Waiting {
  readonly list: ByteList;
  readonly count: number;
  resolve(reply: SubmitReply): void;
  reject(error: unknown): void;
}

/**
 * Merges a trickle of small submissions into one request per interval. Each request costs wake-ups in three threads and
 * a disk flush, whatever its size.
 *
 * Waiting must not slow down a client that sends its next transaction when it has the last response. Nothing waits
 * after a quiet interval, during a request or just after one. After a wait that nobody joined, gathering backs off
 * exponentially.
 */
export class Gatherer {
  readonly #clock: Clock;
  readonly #limits: GatherLimits;
  readonly #send: (list: ByteList) => Promise<SubmitReply>;
  #waiting: Waiting[] = [];
  #transactions = 0;
  #inFlight = 0;
  #sentMs = Number.NEGATIVE_INFINITY;
  #repliedMs = Number.NEGATIVE_INFINITY;
  #backoff = 0;
  /** Submissions that are still to skip gathering. */
  #skips = 0;
  #cancelTimer: (() => void) | null = null;

  constructor(clock: Clock, limits: GatherLimits, send: (list: ByteList) => Promise<SubmitReply>) {
    this.#clock = clock;
    this.#limits = limits;
    this.#send = send;
  }

  /** Submissions reach utility in the order of these calls. */
  submit(list: ByteList, count: number): Promise<SubmitReply> {
    // A large submission goes alone, so that a merged request never exceeds utility's limit.
    if (count >= MAX_GATHERED) this.flush();
    return new Promise((resolve, reject) => {
      this.#waiting.push({ list, count, resolve, reject });
      this.#transactions += count;
      const waitMs = this.#waitMs();
      if (this.#skips > 0) this.#skips--;
      if (waitMs <= 0) this.flush();
      else this.#cancelTimer ??= this.#clock.after(waitMs, () => this.#endWait());
    });
  }

  /** Sends whatever is waiting. */
  flush(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = null;
    if (this.#waiting.length === 0) return;
    void this.#request(this.#waiting);
    this.#waiting = [];
    this.#transactions = 0;
  }

  #waitMs(): number {
    const nowMs = this.#clock.monotonicMs();
    const isFull = this.#transactions >= MAX_GATHERED || this.#waiting.length >= this.#limits.maxWaiting;
    const isPrompted = this.#inFlight > 0 || nowMs - this.#repliedMs < REACTION_MS;
    return isFull || isPrompted || this.#skips > 0 ? 0 : this.#sentMs + this.#limits.intervalMs - nowMs;
  }

  #endWait(): void {
    this.#backoff = this.#waiting.length > 1 ? 0 : Math.min(MAX_BACKOFF, 2 * this.#backoff || 1);
    this.#skips = this.#backoff;
    this.flush();
  }

  async #request(group: readonly Waiting[]): Promise<void> {
    this.#sentMs = this.#clock.monotonicMs();
    this.#inFlight++;
    try {
      const isAlone = group.length === 1;
      const reply = await this.#send(isAlone ? group[0]!.list : Buffer.concat(group.map(({ list }) => list)));
      let start = 0;
      for (const { count, resolve } of group) {
        resolve(isAlone ? reply : sliceReply(reply, start, count));
        start += count;
      }
    } catch (error) {
      // The retries go one by one, so that a request that crashes utility is quarantined without the others.
      this.#skips = MAX_BACKOFF;
      for (const { reject } of group) reject(error);
    } finally {
      this.#inFlight--;
      this.#repliedMs = this.#clock.monotonicMs();
    }
  }
}

import { CodedError } from '#runtime/errors.ts';
import { onAbort, type Signal } from './abort.ts';
import { isOutage } from './errors.ts';

/** Frees a slot. Only the first call counts. @param error what the work has thrown, if anything */
export type Release = (error?: unknown) => void;

interface Waiter {
  readonly sinceMs: number;
  /** Without an error, the waiter has a slot. */
  readonly end: (error?: CodedError) => void;
}

/** Waiters in their order. */
class Line extends Set<Waiter> {
  /** It is reused because a new iterator scans past every deleted entry. */
  #cursor: Iterator<Waiter, undefined> | undefined;
  #first: Waiter | undefined;

  get first(): Waiter | undefined {
    if (this.#first !== undefined && this.has(this.#first)) return this.#first;
    this.#cursor ??= this.values();
    this.#first = this.#cursor.next().value;
    if (this.#first === undefined) this.#cursor = undefined;
    return this.#first;
  }
}

/**
 * Limits the work that a client has in progress. The rest waits, with one entry for each call that the program has made.
 * Invariant: a wait ends. Work that has a slot has timeouts, and the waiters give up once all of it fails.
 */
export class Slots {
  readonly #patienceMs: number;
  /** Ordinary and urgent work. The two lines take turns, so a long one delays the other little. */
  readonly #lines = [new Line(), new Line()] as const;
  #turn: 0 | 1 = 0;
  #free: number;
  #servedMs = Number.NEGATIVE_INFINITY;

  /** @param patienceMs how long a waiter stays while the nodes serve nothing */
  constructor(size: number, patienceMs: number) {
    this.#free = size;
    this.#patienceMs = patienceMs;
  }

  /** @throws ABORTED, and the code with which the work ahead has failed. This work has then not begun. */
  async run<T>(work: (release: Release) => Promise<T>, signal: Signal | undefined, isUrgent = false): Promise<T> {
    if (this.#free >= 1) this.#free--;
    else await this.#wait(this.#lines[isUrgent ? 1 : 0], signal);
    let isHeld = true;
    const release: Release = (error) => {
      if (isHeld) this.#release(error);
      isHeld = false;
    };
    try {
      return await work(release);
    } catch (error) {
      release(error);
      throw error;
    } finally {
      release();
    }
  }

  #wait(line: Line, signal: Signal | undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      const stopWatching = onAbort(signal, (error) => end(error));
      const end = (error?: CodedError): void => {
        line.delete(waiter);
        stopWatching();
        if (error) reject(error);
        else resolve();
      };
      const waiter = { sinceMs: performance.now(), end };
      line.add(waiter);
    });
  }

  #release(error: unknown): void {
    if (error instanceof CodedError && (isOutage(error) || error.code.startsWith('NODE_'))) this.#dismissOverdue(error);
    else this.#servedMs = performance.now();
    this.#turn = this.#turn === 0 ? 1 : 0;
    const next = this.#lines[this.#turn].first ?? this.#lines[1 - this.#turn]!.first;
    if (next === undefined) this.#free++;
    else next.end();
  }

  /** Otherwise a long line would meet a dead node a few at a time, each with all of its retries. */
  #dismissOverdue({ code, message, data }: CodedError): void {
    const limitMs = performance.now() - this.#patienceMs;
    for (const line of this.#lines) {
      while (line.first && Math.max(line.first.sinceMs, this.#servedMs) <= limitMs) {
        line.first.end(
          new CodedError(code, `This request was not sent, because earlier ones failed: ${message}`, data),
        );
      }
    }
  }
}

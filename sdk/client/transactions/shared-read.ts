import { untilAborted } from '#api/client/abort.ts';
import type { RequestOptions } from '#api/client/connection.ts';
import { hasCode } from '#runtime/errors.ts';

interface Reading<T> {
  readonly value: Promise<T>;
  readonly options: RequestOptions;
  /** When the response came. */
  doneMs?: number;
}

/** A value that is read once for all concurrent callers, and then kept. A failure is not kept. */
export class SharedRead<T> {
  #last: Reading<T> | undefined;

  /** @param read must use these options */
  async get(maxAgeMs: number, options: RequestOptions, read: () => Promise<T>): Promise<T> {
    while (this.#last !== undefined && isUsable(this.#last, maxAgeMs, options)) {
      try {
        return await untilAborted(this.#last.value, options.signal);
      } catch (error) {
        // Another caller's signal must not end this call.
        if (!hasCode(error, 'ABORTED') || options.signal?.aborted) throw error;
      }
    }
    const reading: Reading<T> = { value: read(), options };
    this.#last = reading;
    try {
      const value = await reading.value;
      reading.doneMs = performance.now();
      return value;
    } catch (error) {
      if (this.#last === reading) this.forget();
      throw error;
    }
  }

  forget(): void {
    this.#last = undefined;
  }
}

function isUsable({ doneMs, options }: Reading<unknown>, maxAgeMs: number, wanted: RequestOptions): boolean {
  if (doneMs !== undefined) return performance.now() - doneMs < maxAgeMs;
  return options.timeoutMs === wanted.timeoutMs && options.retries === wanted.retries;
}

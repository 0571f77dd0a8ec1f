import { MAX_IBC_MESSAGES } from '#chain/transactions/rows/ibc.ts';
import { exponentialDelayMs } from '#runtime/util/backoff.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';

/**
 * A transaction fails as a whole. Its packets are retried in ever smaller batches, by their number of failures, until
 * the bad one is alone. The first size leaves room for a client update.
 */
const BATCH_LIMITS = [MAX_IBC_MESSAGES - 1, 16, 4, 1];
const ALONE = BATCH_LIMITS.length - 1;
const FIRST_DELAY_MS = 2_000;
/** A failed transaction can cost a fee, so a hopeless packet is retried rarely. */
const LONGEST_DELAY_MS = 3_600_000;
/** Beyond this, the entry that failed longest ago is forgotten. That only brings its next attempt forward. */
const MAX_ENTRIES = 10_000;

export function batchLimit(failures: number): number {
  return BATCH_LIMITS[Math.min(failures, ALONE)]!;
}

/** Remembers what failed, and when to try it again. Losing it in a restart costs a few failed transactions. */
export class Failures {
  readonly #entries = new BoundedMap<string, { count: number; dueMs: number }>(MAX_ENTRIES);

  count(key: string): number {
    return this.#entries.get(key)?.count ?? 0;
  }

  isDue(key: string, nowMs: number): boolean {
    return (this.#entries.get(key)?.dueMs ?? nowMs) <= nowMs;
  }

  /** True after three failures alone. Fewer can be bad luck, such as a race with the packet's timeout. */
  isStuck(key: string): boolean {
    return this.count(key) >= ALONE + 3;
  }

  /** Records that these failed together. Only what fails alone is known to be at fault, and backs off. */
  record(keys: readonly string[], nowMs: number): void {
    for (const key of keys) {
      const isAlone = keys.length === 1;
      const count =
        Math.max(this.count(key), isAlone ? ALONE : BATCH_LIMITS.findLastIndex((n) => n >= keys.length)) + 1;
      const delayMs = isAlone ? exponentialDelayMs(count - ALONE - 1, FIRST_DELAY_MS, LONGEST_DELAY_MS) : 0;
      this.#entries.setNewest(key, { count, dueMs: nowMs + delayMs });
    }
  }
}

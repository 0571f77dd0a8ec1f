const FIRST_MS = 250;
const MAX_MS = 15_000;
/** A longer wait is more likely a mistake than a promise, and could let a relayer's IBC client expire. */
const MAX_RETRY_AFTER_MS = 3_600_000;

/**
 * A delay that doubles with each retry, up to a cap.
 * @param retries the delays that came before this one; 0 gives `firstMs`
 */
export function exponentialDelayMs(retries: number, firstMs: number, maxMs: number): number {
  // The exponent is capped because 0 * Infinity is NaN.
  return Math.min(maxMs, firstMs * 2 ** Math.min(retries, 64));
}

/**
 * Exponential backoff from 250 ms. Half of the delay is random, so nodes that lost the same peer do not all retry at
 * once.
 * @param failures consecutive failed attempts
 * @param fraction a random number in [0, 1)
 */
export function backoffMs(failures: number, fraction: number, maxMs = MAX_MS): number {
  const halfMs = exponentialDelayMs(failures, FIRST_MS, maxMs) / 2;
  return Math.round(halfMs + halfMs * fraction);
}

/** The wait that a `Retry-After` asks for, in seconds or as a date. It is 0 for any other text. */
export function readRetryAfterMs(header: string, wallClockMs: number): number {
  const waitMs = /^\s*\d+(?:\.\d+)?\s*$/.test(header) ? 1_000 * Number(header) : Date.parse(header) - wallClockMs;
  return waitMs > 0 ? Math.min(waitMs, MAX_RETRY_AFTER_MS) : 0;
}

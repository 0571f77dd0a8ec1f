import { exponentialDelayMs } from '#runtime/util/backoff.ts';

/** A longer pause could let a client expire, so the endpoint is asked again after this time. */
const LONGEST_PAUSE_MS = 3_600_000;
const FIRST_GUESS_MS = 1_000;
const LONGEST_GUESS_MS = 30_000;

/**
 * The pause after a refusal for a rate limit.
 * @param header Retry-After, in seconds or as a date. Without a usable one, the pause doubles.
 * @param refusals the pauses since the endpoint last served a request
 */
export function rateLimitPauseMs(header: unknown, refusals: number, nowMs: number): number {
  const text = typeof header === 'string' ? header.trim() : '';
  const askedMs = /^\d+(\.\d+)?$/.test(text) ? Number(text) * 1_000 : Date.parse(text) - nowMs;
  if (askedMs > 0) return Math.min(askedMs, LONGEST_PAUSE_MS);
  return exponentialDelayMs(refusals, FIRST_GUESS_MS, LONGEST_GUESS_MS);
}

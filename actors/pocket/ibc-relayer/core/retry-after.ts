import { exponentialDelayMs, readRetryAfterMs } from '#runtime/util/backoff.ts';

const FIRST_GUESS_MS = 1_000;
const LONGEST_GUESS_MS = 30_000;

/**
 * The pause after a refusal for a rate limit.
 * @param header Retry-After, in seconds or as a date. Without a usable one, the pause doubles.
 * @param refusals the pauses since the endpoint last served a request
 */
export function rateLimitPauseMs(header: unknown, refusals: number, nowMs: number): number {
  const askedMs = typeof header === 'string' ? readRetryAfterMs(header.trim(), nowMs) : 0;
  return askedMs || exponentialDelayMs(refusals, FIRST_GUESS_MS, LONGEST_GUESS_MS);
}

const FIRST_MS = 250;
const LONGEST_MS = 15_000;

/**
 * Exponential backoff. Half of the delay is random, so nodes that lost the same peer do not all retry at once.
 * @param failures consecutive failed attempts
 * @param fraction a random number in [0, 1)
 * @param longestMs the cap
 */
export function backoffMs(failures: number, fraction: number, longestMs = LONGEST_MS): number {
  const whole = Math.min(longestMs, FIRST_MS * 2 ** Math.min(failures, 16));
  return Math.round(whole / 2 + (whole / 2) * fraction);
}

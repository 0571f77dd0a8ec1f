const FIRST_ms = 250;
const LONGEST_ms = 15_000;

/**
 * Exponential backoff. Half of the delay is random, so nodes that lost the same peer do not all retry at once.
 * @param failures consecutive failed attempts
 * @param fraction a random number in [0, 1)
 * @param longest_ms the cap
 */
export function backoff_ms(failures: number, fraction: number, longest_ms = LONGEST_ms): number {
  const whole = Math.min(longest_ms, FIRST_ms * 2 ** Math.min(failures, 16));
  return Math.round(whole / 2 + (whole / 2) * fraction);
}

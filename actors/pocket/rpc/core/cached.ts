import type { Clock } from '#runtime/clock.ts';

/**
 * Caches a value briefly. Concurrent callers share one fetch, so clients cannot make another actor work more than
 * once per `keepMs`.
 * @param keepMs a number keeps no failure. A function also chooses how long a failure is kept
 */
export function cached<T>(
  clock: Clock,
  keepMs: number | ((tookMs: number, hasFailed: boolean) => number),
  fetch: () => Promise<T>,
): () => Promise<T> {
  let value: Promise<T> | null = null;
  let until = 0;
  return () => {
    if (value !== null && clock.monotonicMs() < until) return value;
    const startMs = clock.monotonicMs();
    const fetched = fetch();
    value = fetched;
    until = Number.POSITIVE_INFINITY;
    const settled = (hasFailed: boolean) => () => {
      if (value !== fetched) return;
      const nowMs = clock.monotonicMs();
      if (typeof keepMs === 'number') until = hasFailed ? nowMs : nowMs + keepMs;
      else until = nowMs + keepMs(nowMs - startMs, hasFailed);
    };
    fetched.then(settled(false), settled(true));
    return fetched;
  };
}

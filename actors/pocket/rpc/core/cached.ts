import type { Clock } from '../../../../runtime/clock.ts';

/**
 * Caches a value briefly. Concurrent callers share one fetch, so clients cannot make another actor work more than
 * once per `keepMs`.
 * @param keepMs may depend on how long the fetch took
 */
export function cached<T>(
  clock: Clock,
  keepMs: number | ((tookMs: number) => number),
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
    const settled = (kept: boolean) => () => {
      if (value !== fetched) return;
      const nowMs = clock.monotonicMs();
      until = nowMs + (typeof keepMs === 'number' ? keepMs : keepMs(nowMs - startMs));
      if (!kept) value = null;
    };
    fetched.then(settled(true), settled(false));
    return fetched;
  };
}

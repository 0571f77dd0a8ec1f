import type { Clock } from '../../../../runtime/clock.ts';

/**
 * Caches a value briefly. Concurrent callers share one fetch, so clients cannot make another actor work more than
 * once per `keep_ms`.
 */
export function cached<T>(clock: Clock, keep_ms: number, fetch: () => Promise<T>): () => Promise<T> {
  let value: Promise<T> | null = null;
  let until = 0;
  return () => {
    if (value !== null && clock.monotonic_ms() < until) return value;
    const fetched = fetch();
    value = fetched;
    until = Number.POSITIVE_INFINITY;
    const settled = (kept: boolean) => () => {
      if (value !== fetched) return;
      until = clock.monotonic_ms() + keep_ms;
      if (!kept) value = null;
    };
    fetched.then(settled(true), settled(false));
    return fetched;
  };
}

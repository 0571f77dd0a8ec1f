import { setTimeout as sleep } from 'node:timers/promises';

/** A fraction of the shortest block interval. It grows, so that a chain with slow blocks is asked less often. */
const FIRST_PAUSE_MS = 100;
const LONGEST_PAUSE_MS = 1_000;

/** Repeats `check` until it returns a value. Returns undefined after the timeout, and rejects if the signal aborts. */
export async function poll<T>(
  check: () => Promise<T | undefined>,
  timeoutMs: number,
  signal?: AbortSignal,
): Promise<T | undefined> {
  const deadline = performance.now() + timeoutMs;
  for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(pauseMs * 1.2, LONGEST_PAUSE_MS)) {
    const found = await check();
    if (found !== undefined || performance.now() >= deadline) return found;
    await sleep(pauseMs, undefined, { signal });
  }
}

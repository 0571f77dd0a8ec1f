/** A word of shared memory by which any thread wakes a stop that waits for messages. Ringing costs one load until then. */
import type { Clock } from '../../clock.ts';

export type Bell = Int32Array;

export function createBell(): Bell {
  return new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
}

export function ring(bell: Bell): void {
  if (Atomics.load(bell, 0) === 1 && Atomics.exchange(bell, 0, 0) === 1) Atomics.notify(bell, 0);
}

/** Call this before looking at what the bell announces, so that no change is missed. */
export function arm(bell: Bell): void {
  Atomics.store(bell, 0, 1);
}

/** Resolves once the bell has rung since `arm`, or after the timeout, which may be infinite. */
export function untilRung(bell: Bell, clock: Clock, timeoutMs: number): Promise<void> {
  return new Promise((resolve) => {
    const cancel = timeoutMs === Infinity ? undefined : clock.after(timeoutMs, resolve);
    void Promise.resolve(Atomics.waitAsync(bell, 0, 1).value).then(() => {
      cancel?.();
      resolve();
    });
  });
}

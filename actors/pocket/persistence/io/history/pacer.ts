import type { Clock } from '#runtime/clock.ts';

/** The shortest pause between slices of work. A pause also lasts at least as long as the slice before it. */
const MIN_PAUSE_MS = 2;

/** Pauses between the slices of background work, so that it takes at most half of its thread. */
export function createPacer(clock: Clock, isStopped: () => boolean): () => Promise<void> {
  let beganMs = clock.monotonicMs();
  return async () => {
    if (isStopped()) throw new Error('the actor is stopping');
    const pauseMs = Math.max(MIN_PAUSE_MS, clock.monotonicMs() - beganMs);
    await new Promise<void>((resolve) => clock.after(pauseMs, resolve));
    beganMs = clock.monotonicMs();
  };
}

import type { Clock } from '../clock.ts';

/** The longest delay of a timer. */
const MAX_DELAY_MS = 2 ** 31 - 1;
/** A smaller difference between the two clocks is not worth a reaction. */
export const MIN_STEP_MS = 1_000;
/** Nothing reports a step of the wall clock, so whatever depends on it is checked at this interval. */
export const STEP_CHECK_MS = 1_000;

/**
 * Calls back when the wall clock has reached a time. The call is never early, even if the clock is set back meanwhile.
 * If the clock is set forward, the call is not sooner for that. Returns a function that cancels it.
 */
export function afterWallTime(clock: Clock, timeMs: number, callback: () => void): () => void {
  const wait = (): (() => void) =>
    clock.after(Math.max(0, Math.min(timeMs - clock.now(), MAX_DELAY_MS)), () => {
      if (clock.now() >= timeMs) callback();
      else cancel = wait();
    });
  let cancel = wait();
  return () => cancel();
}

/** Calls back after each step of the wall clock, with its size. Returns a function that ends the watch. */
export function watchClockSteps(clock: Clock, onStep: (stepMs: number) => void): () => void {
  const readOffsetMs = (): number => clock.now() - clock.monotonicMs();
  let offsetMs = readOffsetMs();
  const check = (): void => {
    const stepMs = readOffsetMs() - offsetMs;
    offsetMs += stepMs;
    cancel = clock.after(STEP_CHECK_MS, check);
    if (Math.abs(stepMs) > MIN_STEP_MS) onStep(Math.round(stepMs));
  };
  let cancel = clock.after(STEP_CHECK_MS, check);
  return () => cancel();
}

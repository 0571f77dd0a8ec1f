import { afterIo, type Clock, sleep } from '../clock.ts';

/** Long work without I/O. It yields wherever its thread should serve other messages. */
export type Steps<T = void> = Generator<void, T>;

/** Runs all steps without a pause. */
export function finishSteps<T>(steps: Steps<T>): T {
  let step = steps.next();
  while (!step.done) step = steps.next();
  return step.value;
}

/** Returns to the event loop after each step. @param clock is needed by work that also runs in virtual time */
export async function runSteps<T>(steps: Steps<T>, clock?: Clock): Promise<T> {
  let step = steps.next();
  for (; !step.done; step = steps.next()) await (clock ? sleep(clock, 0) : new Promise<void>(afterIo));
  return step.value;
}

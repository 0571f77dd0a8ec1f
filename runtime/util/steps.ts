import { type Clock, sleep } from '../clock.ts';

/** Long work without I/O. It yields wherever its thread should serve other messages. */
export type Steps<T = void> = Generator<void, T>;

/** Runs all steps without a pause. */
export function finishSteps<T>(steps: Steps<T>): T {
  let step = steps.next();
  while (!step.done) step = steps.next();
  return step.value;
}

/** Returns to the event loop after each step. */
export async function runSteps<T>(clock: Clock, steps: Steps<T>): Promise<T> {
  let step = steps.next();
  for (; !step.done; step = steps.next()) await sleep(clock, 0);
  return step.value;
}

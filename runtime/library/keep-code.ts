import { timers } from '../timers.ts';

/** By then, a program has usually sent its first messages. */
const KEEP_AFTER_MS = 250;

/**
 * Writes the code cache shortly after a start. The first messages then do not wait for the disk, and their code is stored
 * too. A program that stops sooner writes it at the stop.
 */
export function keepCodeSoon(keepCode: () => void): void {
  const { setTimeout } = timers;
  setTimeout(keepCode, KEEP_AFTER_MS).unref();
}

import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { UsageError } from '../support/options.ts';

/**
 * Replaces the file, and appends a line of JSON for each sample until the signal aborts. Samples are written
 * immediately, so they survive a killed run.
 */
export async function recordSamples(
  file: string,
  everySeconds: number,
  signal: AbortSignal,
  take: (atSeconds: number) => Promise<unknown>,
): Promise<void> {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, '');
  const beganMs = performance.now();
  for (let count = 1; !signal.aborted; count++) {
    const sample = await take(Math.round((performance.now() - beganMs) / 100) / 10);
    appendFileSync(file, `${JSON.stringify(sample)}\n`);
    await pause(beganMs + count * everySeconds * 1_000 - performance.now(), signal);
  }
}

/** Leaves out a last line that a killed run did not finish. */
export function readSamples<Sample>(file: string): Sample[] {
  const lines = readFileSync(file, 'utf8').split('\n').slice(0, -1);
  try {
    return lines.map((line) => JSON.parse(line) as Sample);
  } catch {
    throw new UsageError(`${file} is not a file of samples`);
  }
}

/** Sleeps, and ends early when the signal aborts. */
export function pause(ms: number, signal: AbortSignal): Promise<void> {
  return sleep(Math.max(0, ms), undefined, { signal }).catch(() => undefined);
}

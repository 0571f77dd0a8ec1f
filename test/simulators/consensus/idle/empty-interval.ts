import { RandomSource } from '../../kit/random-source.ts';
import type { Fault } from '../faults/faults.ts';

/** From one that ends during an incident, to the longest that a genesis file allows. */
export const LONG_INTERVALS_MS = [5_000, 60_000, 600_000, 3_600_000];
/** The share of runs in which the fault `idle` happens. */
const IDLE_SHARE = 0.3;

/** The empty interval of a run with the fault `idle`, or null. */
export function drawLongIntervalMs(seed: number, faults: readonly Fault[]): number | null {
  const random = RandomSource.of(seed, 'idle');
  return faults.includes('idle') && random.happens(IDLE_SHARE) ? random.pick(LONG_INTERVALS_MS) : null;
}

/**
 * How long an actor's calls waited and ran. The counts are in shared memory, so they outlive a thread, and can be read
 * while it is blocked. Only the actor's current thread writes them, so they need no atomic operations.
 */
import type { HandlerTimer } from '../../actor/layer.ts';
import type { Clock } from '../../clock.ts';
import type { WireEnvelope } from '../../messaging/wire.ts';
import type { ActorMetrics, Histogram } from './types.ts';

const BOUNDS_MS = [
  0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000, 30_000, 60_000,
];

/** A histogram has a count for each bound, one for longer durations, and then the sum. */
const SUM = BOUNDS_MS.length + 1;
const WAITING = 0;
const RUNNING = SUM + 1;
const ERRORS = 2 * RUNNING;
const CELLS = ERRORS + 1;

/** The `sentUs` of a request that the library makes for itself. */
export const UNTIMED = 0;

export function createTimings(): Float64Array {
  return new Float64Array(new SharedArrayBuffer(CELLS * Float64Array.BYTES_PER_ELEMENT));
}

export class TimingRecorder implements HandlerTimer {
  readonly #cells: Float64Array;
  readonly #clock: Clock;

  constructor(timings: Float64Array, clock: Clock) {
    this.#cells = timings;
    this.#clock = clock;
  }

  ended({ sentUs }: WireEnvelope, beganMs: number, hasFailed: boolean): void {
    if (sentUs === UNTIMED) return;
    this.#count(WAITING, Math.max(0, beganMs - sentUs / 1_000));
    this.#count(RUNNING, this.#clock.monotonicMs() - beganMs);
    if (hasFailed) this.#cells[ERRORS]!++;
  }

  #count(histogram: number, durationMs: number): void {
    let bucket = 0;
    while (bucket < BOUNDS_MS.length && durationMs > BOUNDS_MS[bucket]!) bucket++;
    this.#cells[histogram + bucket]!++;
    this.#cells[histogram + SUM]! += durationMs;
  }
}

export function addTimings(total: Float64Array, timings: Float64Array): void {
  for (let at = 0; at < CELLS; at++) total[at]! += timings[at]!;
}

/** Returns the total of these timings. */
export function readTimings(all: readonly Float64Array[]): Pick<ActorMetrics, 'errors' | 'waiting' | 'running'> {
  const total = new Float64Array(CELLS);
  for (const timings of all) addTimings(total, timings);
  return { errors: total[ERRORS]!, waiting: histogramAt(total, WAITING), running: histogramAt(total, RUNNING) };
}

function histogramAt(cells: Float64Array, first: number): Histogram {
  let count = 0;
  const buckets = BOUNDS_MS.map((upToMs, at) => {
    count += cells[first + at]!;
    return { upToMs, count };
  });
  return { count: count + cells[first + BOUNDS_MS.length]!, sumMs: cells[first + SUM]!, buckets };
}

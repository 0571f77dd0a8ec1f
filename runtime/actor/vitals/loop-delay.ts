import { systemClock } from '../../clock.ts';
import { timers } from '../../timers.ts';

/** A timer that is this late shows a thread that is worth watching more closely. */
const SUSPICIOUS_MS = 100;
/** The interval of the additional samples. Each one wakes the thread. */
const SAMPLE_MS = 200;
/** Additional samples are taken for this long after the last suspicious one. It spans several scrapes. */
const SAMPLING_MS = 60_000;
/** At least five minutes of samples. A thread that nobody scrapes drops the oldest. */
const MAX_SAMPLES = 2_048;

/**
 * The event loop delay of a thread, measured by how late its timers fire. A healthy thread has only the samples of its
 * heartbeat, which cost no wake-up. These would miss most pauses of under a second, so a late one starts a faster
 * timer.
 */
export class LoopDelay {
  readonly #samplesMs: number[] = [];
  #sampleUntilMs = 0;
  #isSampling = false;

  record(lateMs: number): void {
    // A timer can fire early, and 0 is reserved for a thread without samples.
    if (this.#samplesMs.push(Math.max(0.001, lateMs)) > MAX_SAMPLES) this.#samplesMs.shift();
    if (lateMs < SUSPICIOUS_MS) return;
    this.#sampleUntilMs = systemClock.monotonicMs() + SAMPLING_MS;
    if (!this.#isSampling) this.#sample();
  }

  /** The delays in seconds at these percentiles, among the samples since the last call. They are 0 without samples. */
  takePercentiles(percentiles: readonly number[]): number[] {
    const sorted = this.#samplesMs.splice(0).sort((a, b) => a - b);
    return percentiles.map((percent) => (sorted[Math.ceil((sorted.length * percent) / 100) - 1] ?? 0) / 1_000);
  }

  #sample(): void {
    const dueMs = systemClock.monotonicMs() + SAMPLE_MS;
    this.#isSampling = dueMs < this.#sampleUntilMs;
    if (!this.#isSampling) return;
    timers
      .setTimeout(() => {
        this.record(systemClock.monotonicMs() - dueMs);
        this.#sample();
      }, SAMPLE_MS)
      .unref();
  }
}

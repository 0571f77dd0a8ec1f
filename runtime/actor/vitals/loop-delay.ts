import { createHistogram } from 'node:perf_hooks';
import { systemClock } from '../../clock.ts';

/** A timer that is this late shows a thread that is worth watching more closely. */
const SUSPICIOUS_MS = 100;
/** The interval of the additional samples. Each one wakes the thread. */
const SAMPLE_MS = 200;
/** Additional samples are taken for this long after the last suspicious one. It spans several scrapes. */
const SAMPLING_MS = 60_000;

/**
 * The event loop delay of a thread, measured by how late its timers fire. A healthy thread has only the samples of its
 * heartbeat, which cost no wake-up. These would miss most pauses of under a second, so a late one starts a faster
 * timer.
 */
export class LoopDelay {
  /** In µs, up to an hour. The default range would take 350 KB on every thread. */
  readonly #histogram = createHistogram({ highest: 3_600e6 });
  #sampleUntilMs = 0;
  #isSampling = false;

  record(lateMs: number): void {
    this.#histogram.record(Math.max(1, Math.round(lateMs * 1_000)));
    if (lateMs < SUSPICIOUS_MS) return;
    this.#sampleUntilMs = systemClock.monotonicMs() + SAMPLING_MS;
    if (!this.#isSampling) this.#sample();
  }

  /** The delays in seconds at these percentiles, among the samples since the last call. They are 0 without samples. */
  takePercentiles(percentiles: readonly number[]): number[] {
    const histogram = this.#histogram;
    const delays = percentiles.map((percentile) => (histogram.count > 0 ? histogram.percentile(percentile) / 1e6 : 0));
    histogram.reset();
    return delays;
  }

  #sample(): void {
    const dueMs = systemClock.monotonicMs() + SAMPLE_MS;
    this.#isSampling = dueMs < this.#sampleUntilMs;
    if (!this.#isSampling) return;
    setTimeout(() => {
      this.record(systemClock.monotonicMs() - dueMs);
      this.#sample();
    }, SAMPLE_MS).unref();
  }
}

import type { Logger } from 'pino';
import type { Clock } from '#runtime/clock.ts';
import { type BlockTimestamp, ClockEstimator, type LocalTime } from '../core/clock-estimator.ts';
import type { ConsensusMetrics } from '../metrics.ts';

/** A wrong clock is logged again at this interval. */
const REMINDER_MS = 60_000;

/** Reports a local clock that differs from those of the proposers. */
export class ClockMonitor {
  readonly #metrics: ConsensusMetrics;
  readonly #log: Logger;
  readonly #clock: Clock;
  readonly #estimator = new ClockEstimator();
  /** When the error was last logged. Null while the clock is right. */
  #loggedMs: number | null = null;

  constructor(metrics: ConsensusMetrics, log: Logger, clock: Clock) {
    this.#metrics = metrics;
    this.#log = log;
    this.#clock = clock;
  }

  observe(timestamp: BlockTimestamp): void {
    this.#estimator.observe(timestamp, this.#now());
    this.check();
  }

  /** Updates the metrics and the log. Returns how far a wrong clock is ahead, negative if it is behind, or 0. */
  check(): number {
    const now = this.#now();
    const errorMs = this.#estimator.errorMs(now);
    this.#metrics.clockOffsetSeconds.set(this.#estimator.offsetMs(now) / 1_000);
    this.#metrics.clockWrong.set(errorMs === 0 ? 0 : 1);
    if (errorMs === 0) {
      if (this.#loggedMs !== null) this.#log.info('the clock agrees with the timestamps of blocks again');
      this.#loggedMs = null;
    } else if (this.#loggedMs === null || now.monotonicMs - this.#loggedMs >= REMINDER_MS) {
      this.#loggedMs = now.monotonicMs;
      const offset = `${(Math.abs(errorMs) / 1_000).toFixed(1)} s ${errorMs > 0 ? 'ahead of' : 'behind'}`;
      this.#log.warn(
        { offset_ms: errorMs },
        `the clock of this machine is ${offset} the timestamps of blocks: check NTP`,
      );
    }
    return errorMs;
  }

  #now(): LocalTime {
    return { wallMs: this.#clock.now(), monotonicMs: this.#clock.monotonicMs() };
  }
}

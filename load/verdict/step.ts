/** The figures of one step, and whether the network sustained its rate. */
import { decodeFromCompressedBase64 } from 'hdr-histogram-js';
import { percentileMs } from '../record/histogram.ts';
import type { Interval, Run, Step } from '../record/run.ts';

/** The part of a record that exists while the run goes on. */
export type Timeline = Pick<Run, 'settings' | 'environment' | 'interval_s' | 'intervals'>;

/** A p99 describes all requests only if this share of them ended well. */
const NEARLY_ALL = 0.99;
/** Commits may fall behind by this share of the time. Less is within the noise of a short step. */
const MAX_DRIFT = 0.05;

export function sumOf<T>(items: readonly T[], of: (item: T) => number): number {
  return items.reduce((sum, item) => sum + of(item), 0);
}

/** The intervals whose middle is in the step. */
export function intervalsOf({ intervals, interval_s }: Timeline, { from_s, seconds }: Step): Interval[] {
  return intervals.slice(Math.round(from_s / interval_s), Math.round((from_s + seconds) / interval_s));
}

/** Unpacked, which is twenty times as fast for a histogram that is not kept. */
export function readPercentileMs(encoded: string, percent: number): number | null {
  return percentileMs(decodeFromCompressedBase64(encoded, 64), percent);
}

/** The latency of transactions, or of reads if the mix has nothing else. */
export function latencyMs({ transactions, latency, reads }: Step, percent: number): number | null {
  return readPercentileMs(transactions.offered > 0 ? latency : reads.latency, percent);
}

export function isComplete({ transactions, reads }: Step): boolean {
  return transactions.committed >= NEARLY_ALL * transactions.offered && reads.answered >= NEARLY_ALL * reads.offered;
}

/**
 * False if a backlog grew until the step ended, which shows as a rising latency. It compares the best moment of the last
 * third with that of the first, so a stall that was caught up does not count.
 */
export function hasKeptPace(run: Timeline, step: Step): boolean {
  const medians = intervalsOf(run, step).flatMap(({ latency }) => readPercentileMs(latency, 50) ?? []);
  const third = Math.ceil(medians.length / 3);
  const [earlyMs, lateMs] =
    medians.length > 1
      ? [Math.min(...medians.slice(0, third)), Math.min(...medians.slice(-third))]
      : [latencyMs(step, 1) ?? 0, latencyMs(step, 50) ?? 0];
  const allowedMs = (MAX_DRIFT * 1_000 * step.seconds * 2) / 3;
  return lateMs - earlyMs <= Math.max(allowedMs, run.environment.network.block_interval_ms);
}

export function isRateMet(run: Timeline, step: Step): boolean {
  return isComplete(step) && hasKeptPace(run, step);
}

export function isP99Met({ settings: { max_p99_ms } }: Timeline, step: Step): boolean {
  return max_p99_ms === null || (isComplete(step) && (latencyMs(step, 99) ?? Infinity) <= max_p99_ms);
}

/** Call it when the step's requests have ended. */
export function holds(run: Timeline, step: Step): boolean {
  return isRateMet(run, step) && isP99Met(run, step);
}

/** Committed transactions per second. Of a missed rate, what was drained after the step does not count. */
export function achievedRate(run: Timeline, step: Step): number {
  const overall = step.transactions.committed / step.seconds || 0;
  const intervals = intervalsOf(run, step);
  if (isRateMet(run, step) || intervals.length === 0) return overall;
  // Nothing of the step can be committed at its very start.
  const steady = intervals.slice(Math.floor(intervals.length / 5));
  return Math.min(overall, sumOf(steady, ({ committed }) => committed) / (steady.length * run.interval_s));
}

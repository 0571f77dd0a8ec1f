import { medianOf } from '#web/data/holders/yield.ts';
import type { Crash, Interval, Run } from '../record/run.ts';
import { readPercentileMs } from './step.ts';

/** Requests that were due this long before a crash may still wait for their block. */
const BEFORE_S = 1;
/** A leader's crash costs its round's timeout, which can outlast the recovery. */
const AFTER_S = 5;

/** The longest pause between blocks and the highest latency after a crash, beside those of the median calm interval. */
export type CrashCost = Crash &
  Record<'pause_ms' | 'usual_pause_ms' | 'latency_ms' | 'usual_latency_ms', number | null>;

export function crashCosts({ crashes, intervals, interval_s }: Run): CrashCost[] {
  const windows = crashes.map(({ at_s, recovery_ms }, index) => {
    const until_s = Math.min(at_s + (recovery_ms ?? Infinity) / 1_000 + AFTER_S, crashes[index + 1]?.at_s ?? Infinity);
    const [first, last] = [Math.max(0, at_s - BEFORE_S), until_s].map((at) => Math.floor(at / interval_s));
    // A pause is recorded with the block that ends it.
    const ending = intervals.findIndex(({ blocks }, at) => at >= last! - 1 && blocks > 0);
    return intervals.slice(first, Math.max(last!, ending + 1, first! + 1));
  });
  const calm = intervals.filter((interval) => !windows.some((window) => window.includes(interval)));
  const highest = (values: number[]): number | null => (values.length === 0 ? null : Math.max(...values));
  return crashes.map((crash, index) => ({
    ...crash,
    pause_ms: highest(windows[index]!.flatMap(pauseMs)),
    usual_pause_ms: medianOf(calm.flatMap(pauseMs)),
    latency_ms: highest(windows[index]!.flatMap(highestLatencyMs)),
    usual_latency_ms: medianOf(calm.flatMap(highestLatencyMs)),
  }));
}

/** Without load, blocks are far apart anyway. */
function pauseMs({ committed, block_gap_ms }: Interval): number[] {
  return committed > 0 ? [block_gap_ms] : [];
}

function highestLatencyMs({ latency }: Interval): number | [] {
  return readPercentileMs(latency, 100) ?? [];
}

/** The figures of a run with their standard errors. Neighbouring intervals are correlated, so errors come from batches. */
import { decodeHistograms, percentileMs } from '../record/histogram.ts';
import type { Run } from '../record/run.ts';
import { intervalsOf, sumOf } from '../verdict/step.ts';
import { judge } from '../verdict/verdict.ts';

const MAX_BATCHES = 10;
/** Several blocks, so that batches are nearly independent. */
const MIN_BATCH_S = 3;

export interface Estimate {
  readonly name: string;
  readonly unit: string;
  readonly value: number;
  /** Null with fewer than two batches. */
  readonly standard_error: number | null;
  readonly batches: number;
}

export const COMMITTED = 'Committed rate';

/** Of the step that is the result. A figure that the run did not measure is left out. */
export function estimateFigures(run: Run, { step, achieved_rate } = judge(run)): Estimate[] {
  const intervals = intervalsOf(run, step);
  const count = Math.min(MAX_BATCHES, intervals.length, Math.floor(step.seconds / MIN_BATCH_S));
  const edge = (at: number): number => Math.round((at * intervals.length) / count);
  const batches = Array.from({ length: count }, (_, at) => intervals.slice(edge(at), edge(at + 1)));
  const rates = batches.map((batch) => sumOf(batch, ({ committed }) => committed) / batch.length / run.interval_s);
  const histograms = batches.map((batch) => decodeHistograms(...batch.map(({ latency }) => latency)));
  const [whole, reads] = [decodeHistograms(step.latency), decodeHistograms(step.reads.latency)];
  const latencyAt = (percent: number): Estimate => {
    const parts = histograms.flatMap((histogram) => percentileMs(histogram, percent) ?? []);
    return estimate(`Latency p${percent}`, 'ms', percentileMs(whole, percent), parts);
  };
  // A search knows its result only to within the next rate that it tried.
  const higher = run.steps.filter(({ rate, is_warm_up }) => run.settings.is_search && !is_warm_up && rate > step.rate);
  const resolution = higher.length === 0 ? 0 : Math.min(...higher.map(({ rate }) => rate)) / step.rate - 1;
  const { nodes = [], cores_by_part = [] } = step.usage ?? {};
  const cores = nodes.length === 0 ? null : sumOf(nodes, (node) => sumOf(Object.values(node.cores), Number));
  const toCpuMs = (used: number): number => (1_000 * used) / achieved_rate;
  const rateError = (estimate('', '', achieved_rate, rates).standard_error ?? 0) / achieved_rate;
  return [
    estimate(COMMITTED, 'tx/s', achieved_rate, rates, resolution / Math.sqrt(12)),
    latencyAt(50),
    latencyAt(99),
    estimate('CPU time per transaction', 'ms', cores && toCpuMs(cores), cores_by_part.map(toCpuMs), rateError),
    estimate('Read latency p99', 'ms', percentileMs(reads, 99), []),
  ].filter(({ value }) => Number.isFinite(value));
}

/**
 * Deviations count from the value of the whole step, because a percentile is not the mean of those of its batches.
 * @param otherError an independent error, as a part of the value
 */
function estimate(name: string, unit: string, whole: number | null, parts: number[], otherError = 0): Estimate {
  const [value, batches] = [whole ?? Number.NaN, parts.length];
  const variance = sumOf(parts, (part) => (part - value) ** 2) / (batches - 1) / batches;
  const standard_error = batches < 2 ? null : Math.hypot(Math.sqrt(variance), otherError * value);
  return { name, unit, value, standard_error, batches };
}

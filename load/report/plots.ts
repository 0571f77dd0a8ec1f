/** The plots of one run, or of two in one picture. */
import { decodeHistograms, type Histogram, percentileMs } from '../record/histogram.ts';
import type { Interval, Run, RunStep } from '../record/run.ts';
import { intervalsOf, latencyMs, sumOf } from '../verdict/step.ts';
import type { Bar, Card, Line, Point, Span } from './content.ts';

/** A run, with the step that is its result. */
export interface Subject {
  readonly run: Run;
  readonly step: RunStep;
  /** Begins its labels. Empty for a single run. */
  readonly prefix: string;
}

const PLOTS = {
  rate: ['Rate over time', 's', 'tx/s', 'A gap is a time in which nothing was committed.'],
  latency: ['Latency over time', 's', 'ms', 'From the time at which a transaction was due until its commit.'],
  search: ['Latency against rate', 'req/s', 'ms', 'Each step of the search, at its offered rate.'],
  fixed: ['Latency against rate', 'tx/s', 'ms', 'Each measured interval, at the rate that it committed.'],
  percentiles: ['Latency by percentile', 'nines', 'ms', 'Of the result, without the warm-up.'],
  size: ['Block size', 's', 'tx', 'The mean of each interval, with the transactions of all senders.'],
  gaps: ['Time between blocks', 's', 'ms', 'The longest wait for a block that arrived in each interval.'],
} as const;

/** Up to p99.99, in tenths of a nine. */
const NINES = Array.from({ length: 41 }, (_, at) => at / 10);

type Series = readonly [plot: keyof typeof PLOTS, label: string, shape: Line['shape'], points: Point[]];

export function plotRuns(subjects: readonly Subject[]): Card[] {
  const series = subjects.map(seriesOf);
  return Object.entries(PLOTS).map(([name, [title, x, y, note]]) => {
    const lines = subjects.flatMap(({ prefix }, at) =>
      series[at]!.filter(([plot]) => plot === name).map(([, label, shape, points], own): Line => {
        return { label: prefix + label, shape, points, color: subjects.length > 1 ? at : own };
      }),
    );
    const shown = lines.filter(({ points }) => points.some(([, value]) => value !== null));
    return { title, note, plot: { x, y, lines: shown, spans: x === 's' ? subjects.flatMap(spansOf) : [] } };
  });
}

function seriesOf({ run, step }: Subject): Series[] {
  const { intervals, interval_s, settings } = run;
  const summarize = (one: Histogram) => ({ p50: percentileMs(one, 50), p99: percentileMs(one, 99) });
  const latencies = new Map(intervals.map((interval) => [interval, summarize(decodeHistograms(interval.latency))]));
  const overTime = (value: (interval: Interval) => number | null, position = 0.5): Point[] =>
    intervals.map((interval, at) => [(at + position) * interval_s, value(interval)]);
  const measured = run.steps.filter(({ is_warm_up }) => settings.is_search && !is_warm_up);
  const bySteps = (percent: number): Point[] => measured.map((one) => [one.rate, latencyMs(one, percent)]);
  // A plot has one value for each x, so equal rates are moved apart.
  const byIntervals = intervalsOf(run, step).map(
    (one, at): Point => [one.committed / interval_s + at / 1e9, latencies.get(one)!.p99],
  );
  return [
    ['rate', 'committed', 'area', [[0, 0], ...overTime(({ committed }) => committed / interval_s, 1)]],
    ['rate', 'offered', 'dashes', overTime(({ offered }) => offered / interval_s)],
    ['rate', 'refused', 'dots', overTime(({ refused }) => refused / interval_s || null)],
    ['latency', 'p99', 'line', overTime((interval) => latencies.get(interval)!.p99)],
    ['latency', 'p50', 'dashes', overTime((interval) => latencies.get(interval)!.p50)],
    ['search', 'p99', 'line', bySteps(99)],
    ['search', 'p50', 'dashes', bySteps(50)],
    ['fixed', 'p99', 'dots', settings.is_search ? [] : byIntervals],
    ['percentiles', 'transactions', 'line', percentilesOf(decodeHistograms(step.latency))],
    ['percentiles', 'reads', 'dashes', percentilesOf(decodeHistograms(step.reads.latency))],
    ['size', 'transactions', 'dots', overTime((one) => (one.blocks > 0 ? one.block_transactions / one.blocks : null))],
    ['gaps', 'longest', 'dots', overTime((one) => (one.blocks > 0 ? one.block_gap_ms : null))],
  ];
}

/** They end where less than one request is slower. */
function percentilesOf(histogram: Histogram): Point[] {
  const known = NINES.filter((nines) => 10 ** nines <= histogram.totalCount);
  return known.map((nines) => [nines, percentileMs(histogram, 100 - 100 / 10 ** nines)]);
}

function spansOf({ run: { steps, crashes }, prefix }: Subject): Span[] {
  return [
    ...steps.filter((step) => step.is_warm_up).map((step): Span => ['warm-up', step.from_s, step.seconds, false]),
    ...crashes.map(
      ({ actor, node, at_s, recovery_ms }): Span => [
        `${prefix}${actor} of ${node}`,
        at_s,
        (recovery_ms ?? 0) / 1_000,
        true,
      ],
    ),
  ];
}

export function plotUsage(subjects: readonly Subject[]): Card[] {
  function barsOf(part: 'cores' | 'stages', combine: (values: number[]) => number): Bar[] {
    const usages = subjects.map(({ step }) => (step.usage?.nodes ?? []).map((node) => node[part]));
    const percentOf = (name: string, nodes = usages.flat()) => 100 * combine(nodes.map((node) => node[name] ?? 0));
    const names = [...new Set(usages.flat().flatMap(Object.keys))].sort((a, b) => percentOf(b) - percentOf(a));
    return names.flatMap((name) =>
      usages.flatMap((nodes, at): Bar[] =>
        nodes.length > 0 ? [[subjects[at]!.prefix + name, percentOf(name, nodes), at]] : [],
      ),
    );
  }
  const actors = barsOf('cores', (all) => sumOf(all, Number) / all.length);
  const stages = barsOf('stages', (all) => Math.max(...all));
  return [
    { title: 'CPU time by actor', note: 'The mean of the nodes. 100 % is one core.', bars: actors },
    { title: 'Stages of a block', note: 'The share of the time, on the node where it was largest.', bars: stages },
  ];
}

import { percentile } from '#local-network/report.ts';
import { rulesOf } from './rules.ts';
import { KINDS, type Kind, type Problem, progressOf, type Sample, WORK, type Work } from './sample.ts';
import { fitSlope, type Point, type Slope } from './slope.ts';

/** The floor of a stretch of samples. Unlike the minimum, it ignores a single dip. */
const FLOOR_PERCENT = 10;
/** Two garbage collections by default. */
const STEP_SAMPLES = 12;
const HOUR_SECONDS = 3_600;
/** If other programs take this many more cores at the end, blocks are slower for that reason alone. */
const DISTURBING_CORES = 0.2;

/** One value of one node in the second half of the run, in the unit of its kind. */
export interface Trend {
  readonly kind: Kind;
  readonly name: string;
  /** From 1. */
  readonly node: number;
  /** The floors of the first and the last stretch. */
  readonly from: number;
  readonly to: number;
  readonly max: number;
  /** Per hour. */
  readonly slope: Slope | null;
  /** How far the floor may rise. Null if the value has a limit instead. */
  readonly allowed: number | null;
  readonly fault: string | null;
}

export interface Verdict {
  readonly length_s: number;
  /** CPU cores in use, on average. */
  readonly cores: number;
  /** True if other programs were busier at the end, so that the time per block is not judged. */
  readonly disturbed: boolean;
  readonly work: readonly { readonly part: Work; readonly total: number; readonly last_quarter: number }[];
  readonly trends: readonly Trend[];
  readonly faults: readonly string[];
}

/** Judges growth in the second half of the run, work in its last quarter, and problems in all of it. */
export function judge(samples: readonly Sample[]): Verdict {
  const [first, last] = [samples[0]!, samples.at(-1)!];
  const since = (share: number): Sample[] => samples.filter((one) => progressOf(one) >= share * progressOf(last));
  const work = rulesOf(first.settings).work.map((part) => ({
    part,
    total: last.work[part] ?? 0,
    last_quarter: workBetween(since(3 / 4)[0]!, last, part),
  }));
  const [early, late] = endsOf(since(1 / 2));
  const disturbed = otherCores(late) - otherCores(early) > DISTURBING_CORES;
  const trends = findTrends(since(1 / 2)).map((one) =>
    disturbed && one.kind === 'block' ? { ...one, fault: null } : one,
  );
  return {
    length_s: last.at_s,
    cores: last === first ? 0 : (last.cpu_s - first.cpu_s) / (last.at_s - first.at_s),
    disturbed,
    work,
    trends,
    faults: [
      ...describeProblems(samples),
      ...work.flatMap(({ part, last_quarter }) => (last_quarter > 0 ? [] : `No work at the end: ${WORK[part]}`)),
      ...trends.flatMap(({ kind, name, node, fault }) =>
        fault === null ? [] : `${KINDS[kind][0]}, ${name}, node ${node}: ${fault}`,
      ),
    ],
  };
}

/** The first and the last stretch. */
function endsOf(half: readonly Sample[]): [Sample[], Sample[]] {
  const [from, to] = [progressOf(half[0]!), progressOf(half.at(-1)!)];
  const length = (to - from) / rulesOf(half[0]!.settings).stretches;
  return [half.filter((one) => progressOf(one) <= from + length), half.filter((one) => progressOf(one) >= to - length)];
}

/** The floor of the CPU cores that other programs used. */
function otherCores(samples: readonly Sample[]): number {
  const othersOf = ({ machine_cpu_s, cpu_s }: Sample): number => machine_cpu_s - cpu_s;
  const rates = samples.slice(1).map((one, index) => {
    const before = samples[index]!;
    return (othersOf(one) - othersOf(before)) / (one.at_s - before.at_s);
  });
  return percentile(rates, FLOOR_PERCENT);
}

function workBetween(from: Sample, to: Sample, part: Work): number {
  return (to.work[part] ?? 0) - (from.work[part] ?? 0);
}

function describeProblems(samples: readonly Sample[]): string[] {
  const found = new Map<string, Problem & { atSeconds: number; count: number }>();
  for (const { at_s, problems } of samples) {
    for (const problem of problems) {
      const known = found.get(problem.what) ?? { ...problem, atSeconds: at_s, count: 0 };
      found.set(problem.what, { ...known, count: known.count + 1 });
    }
  }
  return [...found.values()].map(
    ({ what, detail, atSeconds, count }) => `${what} (${count} ×, first by ${Math.round(atSeconds)} s): ${detail}`,
  );
}

function findTrends(half: readonly Sample[]): Trend[] {
  const nodes = Math.max(...half.map(({ validators }) => validators.length));
  return rulesOf(half[0]!.settings).kinds.flatMap((kind) =>
    Array.from({ length: nodes }).flatMap((_, index) => {
      const names = new Set(half.flatMap(({ validators }) => Object.keys(validators[index]?.[kind] ?? {})));
      return [...names].map((name) => trendOf(half, kind, name, index + 1));
    }),
  );
}

/**
 * A leak raises the floor of a value, while a sawtooth returns to it. A fitted slope cannot tell them apart, because it
 * depends on where the teeth are cut off, so it is only reported.
 */
function trendOf(half: readonly Sample[], kind: Kind, name: string, node: number): Trend {
  const pointsOf = (samples: readonly Sample[]): Point[] =>
    samples.flatMap(({ at_s, validators }) => {
      const gauges = validators[node - 1]?.[kind];
      const value = gauges?.[name];
      return gauges === undefined || value === null ? [] : { x: at_s / HOUR_SECONDS, y: value ?? 0 };
    });
  const [first, last] = endsOf(half);
  const [early, late] = [pointsOf(first), pointsOf(last)];
  const [from, to] = [floorOf(early), floorOf(late)];
  const points = pointsOf(half);
  const max = Math.max(0, ...points.map(({ y }) => y));
  const { allowances, noise } = rulesOf(half[0]!.settings);
  const { rate, step = 0, limit } = allowances.find((one) => one.kind === kind && one.name === name) ?? {};
  const explained = rate ? (rate.bytes * workBetween(first[0]!, last[0]!, rate.per)) / 1e6 : 0;
  const stepped = Math.min(step, largestStep(points));
  const allowed = explained + stepped + noise[kind].amount + (noise[kind].share ?? 0) * from;
  const findFault = (): string | null => {
    if (early.length === 0 || late.length === 0) return 'not measured';
    if (limit !== undefined) return max > limit ? `reached ${format(max, kind)}, above ${format(limit, kind)}` : null;
    return to - from > allowed ? `rose by ${format(to - from, kind)}, more than ${format(allowed, kind)}` : null;
  };
  const slope = fitSlope(points);
  return { kind, name, node, from, to, max, slope, allowed: limit ? null : allowed, fault: findFault() };
}

/** The largest rise of the floor from one stretch to the next. For a steady leak it is a small part of the whole rise. */
function largestStep(points: readonly Point[]): number {
  const floorFrom = (start: number): number => floorOf(points.slice(start, start + STEP_SAMPLES));
  const rises = points.slice(2 * STEP_SAMPLES).map((_, index) => floorFrom(index + STEP_SAMPLES) - floorFrom(index));
  return Math.max(0, ...rises);
}

function floorOf(points: readonly Point[]): number {
  return percentile(
    points.map(({ y }) => y),
    FLOOR_PERCENT,
  );
}

/** A value with the unit of its kind. */
export function format(value: number, kind: Kind): string {
  const [, unit] = KINDS[kind];
  return unit === '' ? value.toFixed(0) : `${value.toFixed(unit === 'MB' ? 2 : 1)} ${unit}`;
}

import { percentile } from '#local-network/report.ts';
import { memoryOf, type ProcessSample } from '../long-run/process-sample.ts';
import { fitCommonSlope, fitSlope, type Point, type Slope } from '../support/slope.ts';
import type { NodeSample, Sample } from './sample.ts';

/** Younger processes are still starting, and are excluded from all figures. */
const YOUNG_SECONDS = 10;
/**
 * Slopes exclude this initial share of the run. During it, code is compiled, caches and pools fill, and the state
 * grows until the first transactions leave the replay window (1,000 blocks, about 15 minutes).
 */
const SETTLED_SHARE = 1 / 3;
/** Slopes exclude samples above this multiple of the median, where chaos has inflated an actor on purpose. */
const SWOLLEN = 1.5;
/** The start and end values are the typical samples of the first and last such share of the run. */
const END_SHARE = 0.1;
/** A slope over fewer points is not meaningful. */
const FEW = 10;
const HOUR_SECONDS = 3_600;
const MINUTE_SECONDS = 60;

/** A count at the start, at the end and at its maximum. */
export interface Change {
  readonly begin: number;
  readonly end: number;
  readonly most: number;
}

export interface ProcessSummary {
  readonly name: string;
  readonly lives: number;
  readonly longest_life_s: number;
  readonly memory_mb: Change;
  /** MB per hour, or null if there are too few samples. */
  readonly slope: Slope | null;
  readonly counts: Readonly<Record<CountName, Change>>;
}

export const COUNTS = ['threads', 'sockets', 'files', 'pipes', 'others', 'ports', 'processes'] as const;
type CountName = (typeof COUNTS)[number];

export const NODE_COUNTS = ['height', 'crash_reports', 'dead_letters', 'logs_mb', 'database_mb'] as const;
type NodeCountName = (typeof NODE_COUNTS)[number];

interface RestartSummary {
  readonly actors: number;
  readonly nodes: number;
  /** Actor restarts across all nodes. */
  readonly per_minute: number;
  readonly most_in_a_minute: number;
  /** Minutes with more than the limit. */
  readonly storms: number;
}

export interface Summary {
  readonly length_s: number;
  readonly samples: number;
  readonly processes: readonly ProcessSummary[];
  readonly nodes: readonly ({ readonly node: number } & Readonly<Record<NodeCountName, Change>>)[];
  readonly restarts: RestartSummary;
  readonly descendants: Change;
  readonly stray_servers: Change;
}

/** @param stormPerMinute the actor restarts per minute, across all nodes, above which a minute counts as a storm */
export function summarize(samples: readonly Sample[], stormPerMinute: number): Summary {
  const names = [...new Set(samples.flatMap(({ processes }) => processes.map(({ name }) => name)))];
  const numbers = [...new Set(samples.flatMap(({ nodes }) => nodes.map(({ node }) => node)))];
  return {
    length_s: samples.at(-1)?.at_s ?? 0,
    samples: samples.length,
    processes: names.map((name) => processSummary(name, samples)),
    nodes: numbers.map((node) => nodeSummary(node, samples)),
    restarts: restartsOf(samples, stormPerMinute),
    descendants: changeOf(samples.map(({ at_s, descendants }) => ({ x: at_s, y: descendants }))),
    stray_servers: changeOf(samples.map(({ at_s, stray_servers }) => ({ x: at_s, y: stray_servers }))),
  };
}

interface TimedSample extends ProcessSample {
  readonly at_s: number;
}

function processSummary(name: string, samples: readonly Sample[]): ProcessSummary {
  const all = samples.flatMap(({ at_s, processes }) =>
    processes.filter((one) => one.name === name).map((one): TimedSample => ({ ...one, at_s })),
  );
  const settledSeconds = SETTLED_SHARE * (samples.at(-1)?.at_s ?? 0);
  const settled = withoutOutliers(all.filter(({ at_s }) => at_s >= settledSeconds));
  const lives = new Set(all.map(({ pid }) => pid)).size;
  const grown = all.filter(({ age_s }) => age_s >= YOUNG_SECONDS);
  const over = (value: (one: TimedSample) => number): Change =>
    changeOf(grown.map((one) => ({ x: one.at_s, y: value(one) })));
  const count = (key: CountName): Change => over((one) => (key === 'ports' ? one.ports.length : one[key]));
  return {
    name,
    lives,
    longest_life_s: Math.max(...all.map(({ age_s }) => age_s)),
    memory_mb: over(memoryOf),
    slope: enough(lives === 1 ? fitSlope(settled.map(pointOf)) : slopeAcrossRestarts(settled)),
    counts: Object.fromEntries(COUNTS.map((key) => [key, count(key)])) as Record<CountName, Change>,
  };
}

function withoutOutliers(readings: readonly TimedSample[]): readonly TimedSample[] {
  const mostMb = SWOLLEN * median(readings.map(memoryOf));
  return readings.filter((reading) => memoryOf(reading) <= mostMb);
}

function enough(slope: Slope | null): Slope | null {
  return slope !== null && slope.points >= FEW ? slope : null;
}

/**
 * For a process that restarts, only samples of equal age are compared, in doubling classes (10 to 20 s, 20 to 40 s,
 * and so on). The slope shows whether a process of the same age uses more memory later in the run. Growth within one
 * long-lived process also counts.
 */
function slopeAcrossRestarts(readings: readonly TimedSample[]): Slope | null {
  const grown = readings.filter(({ age_s }) => age_s >= YOUNG_SECONDS);
  const classes = new Map<number, Point[]>();
  for (const reading of grown) {
    const key = Math.floor(Math.log2(reading.age_s / YOUNG_SECONDS));
    classes.set(key, [...(classes.get(key) ?? []), pointOf(reading)]);
  }
  return fitCommonSlope([...classes.values()]);
}

function pointOf(reading: TimedSample): Point {
  return { x: reading.at_s / HOUR_SECONDS, y: memoryOf(reading) };
}

function nodeSummary(node: number, samples: readonly Sample[]): Summary['nodes'][number] {
  const readings = samples.flatMap(({ at_s, nodes }) =>
    nodes.filter((one) => one.node === node).map((one) => ({ ...one, at_s })),
  );
  const change = (key: NodeCountName): Change =>
    changeOf(readings.flatMap((one) => (one[key] === null ? [] : { x: one.at_s, y: one[key] })));
  const changes = Object.fromEntries(NODE_COUNTS.map((key) => [key, change(key)]));
  return { node, ...(changes as Record<NodeCountName, Change>) };
}

function changeOf(points: readonly Point[]): Change {
  if (points.length === 0) return { begin: 0, end: 0, most: 0 };
  const [first, last] = [points[0]!.x, points.at(-1)!.x];
  const share = END_SHARE * (last - first);
  return {
    begin: median(points.filter(({ x }) => x <= first + share).map(({ y }) => y)),
    end: median(points.filter(({ x }) => x >= last - share).map(({ y }) => y)),
    most: Math.max(...points.map(({ y }) => y)),
  };
}

function median(values: readonly number[]): number {
  return percentile(values, 50);
}

/** A new process counts from 0. Whatever the old one counted after its last sample is missed. */
function restartsOf(samples: readonly Sample[], stormPerMinute: number): RestartSummary {
  const before = new Map<number, { pid: number; restarts: number }>();
  const minutes = new Map<number, number>();
  let actors = 0;
  let nodes = 0;
  const count = ({ node, pid, actor_restarts }: NodeSample, minute: number): void => {
    if (pid === null || actor_restarts === null) return;
    const last = before.get(node);
    if (last !== undefined && last.pid !== pid) nodes++;
    const more = actor_restarts - (last?.pid === pid ? last.restarts : 0);
    actors += more;
    minutes.set(minute, (minutes.get(minute) ?? 0) + more);
    before.set(node, { pid, restarts: actor_restarts });
  };
  for (const { at_s, nodes: readings } of samples) {
    for (const reading of readings) count(reading, Math.floor(at_s / MINUTE_SECONDS));
  }
  const lengthMin = Math.max(1, (samples.at(-1)?.at_s ?? 0) / MINUTE_SECONDS);
  const counts = [...minutes.values()];
  return {
    actors,
    nodes,
    per_minute: Math.round((actors / lengthMin) * 10) / 10,
    most_in_a_minute: Math.max(0, ...counts),
    storms: counts.filter((one) => one > stormPerMinute).length,
  };
}

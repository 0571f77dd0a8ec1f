import { isDeepStrictEqual } from 'node:util';
import { CodedError } from '#runtime/errors.ts';
import { decodeHistograms, encodeHistogram } from './histogram.ts';
import type { Funds, Interval, Run, RunStep } from './run.ts';

/**
 * Joins the records of all shards of one run. Their requests add up. They all saw the same blocks and nodes.
 * @throws BENCH_SHARDS_DIFFER
 */
export function mergeShards(name: string, runs: readonly Run[]): Run {
  checkShards(runs);
  const first = runs[0]!;
  const interval_s = Math.max(...runs.map((run) => run.interval_s));
  const timelines = runs.map((run) => widen(run.intervals, interval_s / run.interval_s));
  const length = Math.max(...timelines.map((timeline) => timeline.length));
  return {
    ...first,
    name,
    settings: {
      ...first.settings,
      accounts: total(runs, ({ settings }) => settings.accounts),
      min_rate: first.settings.min_rate && total(runs, ({ settings }) => settings.min_rate ?? 0),
      shards: { indexes: [...runs.keys()], count: runs.length },
    },
    steps: first.steps.map((_, at) => mergeSteps(runs.map(({ steps }) => steps[at]!))),
    interval_s,
    intervals: Array.from({ length }, (_, at) =>
      joinIntervals(
        timelines.flatMap((one) => one[at] ?? []),
        highest,
      ),
    ),
    crashes: runs.flatMap(({ crashes }) => crashes).sort((a, b) => a.at_s - b.at_s),
    funds: first.funds && mergeFunds(runs.flatMap(({ funds }) => funds ?? [])),
  };
}

/** What all shards of a run have in common. */
function commonPart({ started_at, settings, environment, steps }: Run): Record<string, unknown> {
  return {
    'start time': started_at,
    network: environment.network.id,
    'number of shards': settings.shards?.count,
    workload: [settings.mix, settings.seed, settings.send],
    threshold: settings.max_p99_ms,
    duration: steps.map(({ seconds }) => seconds),
  };
}

function checkShards(runs: readonly Run[]): void {
  const refuse = (problem: string): never => {
    throw new CodedError('BENCH_SHARDS_DIFFER', `${problem}. Name the directory of each shard of one run, once`);
  };
  const [first] = runs as [Run];
  for (const run of runs) {
    if (run.settings.shards?.indexes.length !== 1) refuse(`${run.name} is not a shard`);
    for (const [what, value] of Object.entries(commonPart(run))) {
      if (!isDeepStrictEqual(value, commonPart(first)[what]))
        refuse(`${run.name} and ${first.name} differ in their ${what}`);
    }
  }
  const indexes = new Set(runs.map(({ settings }) => settings.shards!.indexes[0]));
  const { count } = first.settings.shards!;
  if (indexes.size < runs.length) refuse('A shard is named twice');
  if (indexes.size !== count) refuse(`The run has ${count} shards, not ${indexes.size}`);
}

type Combine = <T>(items: readonly T[], value: (item: T) => number) => number;
const total: Combine = (items, value) => items.reduce((sum, item) => sum + value(item), 0);
const highest: Combine = (items, value) => Math.max(...items.map(value));

function sumLatencies(items: readonly { latency: string }[]): string {
  return encodeHistogram(decodeHistograms(...items.map(({ latency }) => latency)));
}

/** The sum of each named field. */
function sumFields<Name extends string>(items: readonly Partial<Record<Name, number>>[], names: readonly Name[]) {
  return Object.fromEntries(names.map((name) => [name, total(items, (item) => item[name] ?? 0)])) as Record<
    Name,
    number
  >;
}

function mergeSteps(steps: readonly RunStep[]): RunStep {
  const counts = steps.map(({ transactions }) => transactions);
  const refusals = counts.map(({ refused }) => refused);
  const reads = steps.map((step) => step.reads);
  return {
    ...steps[0]!,
    rate: total(steps, ({ rate }) => rate),
    transactions: {
      ...sumFields(counts, ['offered', 'unsent', 'unanswered', 'accepted', 'committed', 'lost', 'pending']),
      refused: sumFields(refusals, refusals.flatMap(Object.keys)),
    },
    latency: sumLatencies(steps),
    reads: { ...sumFields(reads, ['offered', 'answered']), latency: sumLatencies(reads) },
    // The worst shard tells whether a generator was the limit.
    generator: {
      cores: highest(steps, ({ generator }) => generator.cores),
      lag_ms: highest(steps, ({ generator }) => generator.lag_ms),
    },
    usage: (steps.find(({ usage }) => usage?.nodes.length) ?? steps[0]!).usage,
  };
}

/** A shard that waited longer for its commits may have wider intervals, by a power of two. */
function widen(intervals: readonly Interval[], factor: number): Interval[] {
  const length = Math.ceil(intervals.length / factor);
  return Array.from({ length }, (_, at) => joinIntervals(intervals.slice(at * factor, (at + 1) * factor), total));
}

function joinIntervals(intervals: readonly Interval[], combineBlocks: Combine): Interval {
  return {
    ...sumFields(intervals, ['offered', 'accepted', 'committed', 'refused']),
    latency: sumLatencies(intervals),
    blocks: combineBlocks(intervals, ({ blocks }) => blocks),
    block_transactions: combineBlocks(intervals, ({ block_transactions }) => block_transactions),
    block_gap_ms: highest(intervals, ({ block_gap_ms }) => block_gap_ms),
  };
}

function mergeFunds(funds: readonly Funds[]): Funds {
  const add = (name: 'max_cost' | 'fees' | 'outstanding'): string =>
    `${funds.reduce((sum, one) => sum + BigInt(one[name]), 0n)}`;
  const payer = [...new Set(funds.map((one) => one.payer))].join(', ');
  return { ...funds[0]!, payer, max_cost: add('max_cost'), fees: add('fees'), outstanding: add('outstanding') };
}

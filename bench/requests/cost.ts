import { setTimeout as sleep } from 'node:timers/promises';
import { medianOf } from '../cluster/median.ts';
import { coresBetween, readCpuTimes } from '../cluster/threads.ts';
import { type Pair, pairOf, SIDES } from '../support/comparison.ts';
import { sumByPart } from '../support/parts.ts';
import type { Caller, CreateCallers } from './callers.ts';
import type { MeasuredNode } from './node.ts';

/** Three block intervals. */
const REST_MS = 1_500;

/** The CPU time of a node and its database for one call. */
export interface CallCost {
  /** Without what the node uses anyway. */
  readonly cpu_us: number;
  /** With it, which is an upper bound. */
  readonly gross_cpu_us: number;
  readonly threads_us: Readonly<Record<string, number>>;
  readonly calls_per_s: number;
}

interface Schedule {
  readonly warmUpSeconds: number;
  readonly seconds: number;
  readonly rounds: number;
}

interface Usage {
  readonly cores: number;
  readonly threads: Readonly<Record<string, number>>;
}

interface Interval<T> extends Pair<Usage> {
  readonly seconds: number;
  readonly result: T;
}

/**
 * Both nodes are called at once, so that the speed of the machine affects them alike. They rest after each round, and
 * their median usage at rest is subtracted. One rest at the start would subtract too much, because code warms up.
 */
export async function measureCalls(
  nodes: Pair<MeasuredNode>,
  createCallers: CreateCallers,
  schedule: Schedule,
): Promise<Pair<CallCost>> {
  const callBoth = async (seconds: number): Promise<Interval<number[]>> => {
    const callers = await Promise.all(SIDES.map((side) => createCallers(nodes[side])));
    return measureInterval(nodes, () => Promise.all(callers.map((ofNode) => callFor(ofNode, seconds))));
  };
  const settledMs = Math.max(...SIDES.map((side) => nodes[side].settledMs));
  await callBoth(Math.max(schedule.warmUpSeconds, (settledMs - performance.now()) / 1_000));
  const rounds: Interval<number[]>[] = [];
  const rests: Pair<Usage>[] = [];
  while (rounds.length < schedule.rounds) {
    rounds.push(await callBoth(schedule.seconds));
    rests.push(await measureInterval(nodes, () => sleep(REST_MS)));
  }
  return pairOf((side) => {
    const resting = medianOf(rests.map((rest) => rest[side]));
    return medianOf(rounds.map((one) => costOf(one[side], resting, one.result[SIDES.indexOf(side)]! / one.seconds)));
  });
}

/** Returns the number of calls, once the last has finished. */
async function callFor(callers: readonly Caller[], seconds: number): Promise<number> {
  const endMs = performance.now() + 1_000 * seconds;
  let calls = 0;
  await Promise.all(
    callers.map(async (call) => {
      for (; performance.now() < endMs; calls++) await call();
    }),
  );
  return calls;
}

async function measureInterval<T>(nodes: Pair<MeasuredNode>, work: () => Promise<T>): Promise<Interval<T>> {
  const read = () => ({ ...pairOf((side) => readCpuTimes([nodes[side].pid])[0]!), atMs: performance.now() });
  const before = read();
  const result = await work();
  const after = read();
  const seconds = (after.atMs - before.atMs) / 1_000;
  const usage = pairOf((side) => ({
    cores: (after[side].totalSeconds - before[side].totalSeconds) / seconds,
    threads: sumByPart(coresBetween(before[side], after[side], seconds)),
  }));
  return { ...usage, seconds, result };
}

function costOf(called: Usage, resting: Usage, callsPerSecond: number): CallCost {
  const perCallUs = (cores: number): number => (1e6 * cores) / callsPerSecond;
  const threads = Object.entries(called.threads).map(([name, cores]) => [
    name,
    perCallUs(cores - (resting.threads[name] ?? 0)),
  ]);
  return {
    cpu_us: perCallUs(called.cores - resting.cores),
    gross_cpu_us: perCallUs(called.cores),
    threads_us: Object.fromEntries(threads),
    calls_per_s: callsPerSecond,
  };
}

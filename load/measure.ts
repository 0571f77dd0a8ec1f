/** Runs the steps of a benchmark on a funded network, and returns their record. */
import { cpus } from 'node:os';
import { CodedError } from '#runtime/errors.ts';
import { thisMachine } from '#runtime/io/process/machine.ts';
import { versionWithCommit } from '#runtime/io/process/version.ts';
import type { Network } from './funds/network.ts';
import { Load } from './generator/load.ts';
import type { WorkloadPlan } from './generator/plan.ts';
import { type CrashPlan, crashActors } from './observer/crashes.ts';
import { Observer } from './observer/observer.ts';
import type { Counts, Crash, Environment, Run, Settings, Usage } from './record/run.ts';
import { highestRateSum, MAX_TRIALS, nextRate, type Trial } from './search.ts';
import { holds } from './verdict/step.ts';

const PROGRESS_MS = 3_000;
/** The longest wait for the outcomes of a step. */
const SETTLE_SECONDS = 60;

export interface Schedule {
  readonly name: string;
  readonly settings: Settings;
  /** For a search, the highest rate to try. */
  readonly rate: number;
  /** Of each step. */
  readonly seconds: number;
  readonly warmUpSeconds: number;
  /** On the wall clock. */
  readonly startAtMs?: number | undefined;
}

export interface Target {
  readonly network: Network;
  readonly isLocal: boolean;
  readonly metrics: readonly { readonly name: string; readonly url: string }[];
  readonly crashes: CrashPlan;
}

export interface Listener {
  /** Ends the load early. What was sent is still counted. */
  readonly signal: AbortSignal;
  progress(phase: string, counts: Counts): void;
  tried(trial: Trial): void;
}

/** The most requests that a run can make, and the longest that it can take. */
export function boundsOf({ settings, rate, seconds, warmUpSeconds }: Schedule): { requests: number; seconds: number } {
  const [rateSum, steps] = settings.is_search ? [highestRateSum(rate), MAX_TRIALS] : [rate, 1];
  return {
    requests: Math.ceil(firstRate(settings, rate) * warmUpSeconds) + Math.ceil(rateSum * seconds),
    seconds: warmUpSeconds + steps * (seconds + SETTLE_SECONDS),
  };
}

function firstRate({ is_search }: Settings, rate: number): number {
  return is_search ? nextRate([], rate)! : rate;
}

/** @throws BENCH_START_MISSED, INTERRUPTED, LOAD_TRANSACTION_FAILED, NODE_UNREACHABLE */
export async function measure(
  schedule: Schedule,
  target: Target,
  workload: WorkloadPlan,
  { signal, progress, tried }: Listener,
): Promise<Run> {
  const { name, settings, seconds, warmUpSeconds, startAtMs } = schedule;
  const { urls } = target.network;
  const observer = await Observer.open({ nodeUrls: urls, metrics: target.metrics, isLocal: target.isLocal });
  const load = await Load.open({ ...workload, urls, send: settings.send, startAtMs });
  const head = { format: 1, name, settings, environment: describeEnvironment(target), funds: null } as const;
  const usages: (Usage | null)[] = [];
  const crashes: Crash[] = [];
  let phase = 'warming up';
  const timer = setInterval(
    () => progress(Date.now() < (startAtMs ?? 0) ? 'waiting for the start' : phase, load.progress),
    PROGRESS_MS,
  );
  signal.addEventListener('abort', () => load.halt());

  async function tryRate(rate: number): Promise<Trial> {
    phase = `at ${rate} per second`;
    const offering = load.run({ rate, seconds });
    const from_s = (Date.now() - load.startedAtMs) / 1_000;
    const watching = [
      observer.measure(seconds, signal),
      crashActors(target.crashes, { from_s, seconds }, signal),
    ] as const;
    await offering;
    phase = 'waiting for the last commits';
    const [usage, killed] = await Promise.all([...watching, load.settle(1_000 * SETTLE_SECONDS)]);
    usages.push(usage);
    crashes.push(...killed);
    const results = load.results();
    return { rate, holds: holds({ ...head, ...results }, results.steps.at(-1)!) };
  }

  try {
    if (signal.aborted) throw new CodedError('INTERRUPTED', 'The run was interrupted before it began');
    if (startAtMs !== undefined && startAtMs < Date.now())
      throw new CodedError(
        'BENCH_START_MISSED',
        'This shard was not funded by its start time. Choose a later --start-at',
      );
    await load.run({ rate: firstRate(settings, schedule.rate), seconds: warmUpSeconds, isWarmUp: true });
    usages.push(null);
    const trials: Trial[] = [];
    for (let rate: number | null = firstRate(settings, schedule.rate); rate !== null && !signal.aborted;) {
      trials.push(await tryRate(rate));
      if (settings.is_search) tried(trials.at(-1)!);
      rate = settings.is_search ? nextRate(trials, schedule.rate) : null;
    }
    if (trials.length === 0) await load.settle(1_000 * SETTLE_SECONDS);
    const { steps, ...timeline } = load.results();
    return { ...head, ...timeline, steps: steps.map((step, at) => ({ ...step, usage: usages[at] ?? null })), crashes };
  } finally {
    clearInterval(timer);
    await load.close();
  }
}

function describeEnvironment({ network, isLocal }: Target): Environment {
  const { cores, memory_mb, platform } = thisMachine();
  return {
    potoroo: versionWithCommit(),
    nodejs: process.versions.node,
    machine: { cpu: cpus()[0]?.model ?? 'unknown', cores, memory_bytes: memory_mb * 2 ** 20, platform },
    network: {
      id: network.id,
      protocol_version: network.protocolVersion,
      validators: network.validators.length,
      block_interval_ms: network.blockIntervalMs,
      is_local: isLocal,
    },
    nodes: network.nodes,
  };
}

import type { Demand } from '#load/funds/budget.ts';
import { fundLocally } from '#load/funds/fund.ts';
import type { WorkloadPlan } from '#load/generator/plan.ts';
import { boundsOf, type Listener, measure, type Schedule, type Target } from '#load/measure.ts';
import type { Run } from '#load/record/run.ts';
import { CodedError } from '#runtime/errors.ts';
import { watchInterrupt } from '../../process/signals.ts';
import { note } from '../../terminal/terminal.ts';
import { claimDirectory, writeRun } from './files.ts';
import { withFunds } from './funding.ts';
import { type Flags, scheduleOf } from './options.ts';
import { printResult } from './summary.ts';
import { findRunningNetwork, withOwnNetwork } from './target.ts';

/** Runs a benchmark, writes its result, and returns the exit code. */
export async function runBench(flags: Flags): Promise<number> {
  const schedule = scheduleOf(flags);
  const demand = demandOf(schedule, flags);
  const { from, out } = flags;
  const stop = new AbortController();
  using watching = new DisposableStack();
  const watch = (): AbortSignal => {
    void watching.use(watchInterrupt()).interrupted.then(() => {
      note('stopping the load and cleaning up (press Ctrl-C again to exit now)');
      stop.abort(new CodedError('INTERRUPTED', 'the run was interrupted before it was complete'));
    });
    return stop.signal;
  };
  const load = async (target: Target, workload: WorkloadPlan): Promise<Run> => {
    const run = await measure(schedule, target, workload, listenerOf(stop.signal));
    // The result is safe even if the clean-up is cut short.
    writeRun(out, run);
    return run;
  };

  let run: Run;
  const failures: CodedError[] = [];
  if (from === undefined) {
    claimDirectory(out);
    watch();
    run = await withOwnNetwork(flags, async (target, payer) =>
      load(target, await fundLocally(target.network, demand, payer.seed, payer.directory)),
    );
  } else {
    const target = await findRunningNetwork(flags);
    claimDirectory(out);
    const { result, funds, unreturned } = await withFunds(target.network, demand, { ...flags, from }, watch, (plan) =>
      load(target, plan),
    );
    run = { ...result, funds };
    if (unreturned !== null) failures.push(unreturned);
  }
  if (stop.signal.aborted) failures.unshift(stop.signal.reason);
  return printResult(run, writeRun(out, run), { json: flags.json, failures });
}

function demandOf(schedule: Schedule, { referendum }: Flags): Demand {
  const { settings, startAtMs = Date.now() } = schedule;
  const { requests, seconds } = boundsOf(schedule);
  return {
    mix: settings.mix,
    mixSeed: settings.seed + (settings.shards?.indexes[0] ?? 0),
    accounts: settings.accounts,
    requests,
    seconds: seconds + Math.ceil((startAtMs - Date.now()) / 1_000),
    ...(referendum !== undefined && { referendum: BigInt(referendum) }),
  };
}

function listenerOf(signal: AbortSignal): Listener {
  return {
    signal,
    progress: (phase, { offered, committed }) => note(`${phase}: ${offered} offered, ${committed} committed`),
    tried: ({ rate, holds }) => note(`${rate} per second ${holds ? 'holds' : 'does not hold'}`),
  };
}

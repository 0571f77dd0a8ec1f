import { type SimulationArgs, scenarioOf } from './args.ts';
import { addCounts, type FaultCounts } from './faults/faults.ts';
import type { Invariant } from './invariants.ts';
import { FailedRun, simulate } from './scenario.ts';
import { addTraffic, noTraffic, type Traffic } from './world/traffic.ts';

/** A seed whose run violated an invariant. */
export interface Failure {
  readonly seed: number;
  readonly invariant: Invariant;
  readonly message: string;
}

/** The totals of many runs. */
export interface Tally {
  seeds: number;
  steps: number;
  blocks: number;
  /** Virtual time. */
  elapsedMs: number;
  readonly faults: FaultCounts;
  readonly traffic: Traffic;
  readonly failures: Failure[];
}

export function emptyTally(): Tally {
  return { seeds: 0, steps: 0, blocks: 0, elapsedMs: 0, faults: {}, traffic: noTraffic(), failures: [] };
}

export function addTally(to: Tally, one: Tally) {
  to.seeds += one.seeds;
  to.steps += one.steps;
  to.blocks += one.blocks;
  to.elapsedMs += one.elapsedMs;
  addCounts(to.faults, one.faults);
  addTraffic(to.traffic, one.traffic);
  to.failures.push(...one.failures);
}

/** Also the task of the simulator's worker threads. */
export function runSeed({ args, seed }: { args: SimulationArgs; seed: number }): Tally {
  try {
    const { steps, height, elapsedMs, faults, traffic } = simulate(scenarioOf(args, seed));
    return { seeds: 1, steps, blocks: height, elapsedMs, faults, traffic, failures: [] };
  } catch (error) {
    if (!(error instanceof FailedRun)) throw error;
    const { steps, height, atMs, violation } = error;
    const failures = [{ seed, invariant: violation.invariant, message: violation.message }];
    return { ...emptyTally(), seeds: 1, steps, blocks: height, elapsedMs: atMs, failures };
  }
}

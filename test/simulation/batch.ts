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

export function runSeed(args: SimulationArgs, seed: number): Tally {
  const tally = emptyTally();
  tally.seeds = 1;
  try {
    const { steps, height, elapsedMs, faults, traffic } = simulate(scenarioOf(args, seed));
    tally.steps = steps;
    tally.blocks = height;
    tally.elapsedMs = elapsedMs;
    addCounts(tally.faults, faults);
    addTraffic(tally.traffic, traffic);
  } catch (error) {
    if (!(error instanceof FailedRun)) throw error;
    tally.steps = error.steps;
    tally.blocks = error.height;
    tally.elapsedMs = error.atMs;
    tally.failures.push({ seed, invariant: error.violation.invariant, message: error.violation.message });
  }
  return tally;
}

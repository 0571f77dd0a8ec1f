import type { Check } from './oracle/violation.ts';
import { type Choices, scenarioOf } from './scenario.ts';
import { simulate } from './simulate.ts';

export interface Failure {
  readonly seed: number;
  readonly check: Check;
  readonly message: string;
}

const COUNTS = ['seeds', 'upgrades', 'blocks', 'led', 'epochs', 'transactions'] as const;

/** The totals of many runs. `led` counts the adversary's blocks. */
export type Tally = Record<(typeof COUNTS)[number], number> & { readonly failures: Failure[] };

export function emptyTally(): Tally {
  return { seeds: 0, upgrades: 0, blocks: 0, led: 0, epochs: 0, transactions: 0, failures: [] };
}

export function addTally(to: Tally, one: Tally): void {
  for (const count of COUNTS) to[count] += one[count];
  to.failures.push(...one.failures);
}

/** Also the task of the worker threads. */
export async function runSeed({ args, seed }: { args: Choices; seed: number }): Promise<Tally> {
  const tally = { ...emptyTally(), seeds: 1 };
  const failed = await simulate(scenarioOf(seed, args), ({ observation }, { hostile, activation }) => {
    tally.blocks++;
    tally.upgrades += Number(observation.height === activation?.height);
    tally.led += Number(hostile.has(observation.proposer));
    tally.epochs += Number(observation.after.epoch?.number !== observation.before.epoch?.number);
    tally.transactions += observation.transactions.length;
  });
  if (failed === null) return tally;
  const { check, message } = failed.violation;
  return { ...tally, failures: [{ seed, check, message }] };
}

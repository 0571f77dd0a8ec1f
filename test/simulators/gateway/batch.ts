import { RULES, type Rule } from '#actors/pocket/gateway/tracker/core/rules.ts';
import { BROKEN_RULES, type BrokenRuleName, withBrokenRule } from './broken-rules.ts';
import { CONDITIONAL_CHECKS } from './conditions.ts';
import { type Choices, scenarioOf } from './scenario.ts';
import { simulate } from './simulate.ts';
import type { Decisions } from './world/environment.ts';
import type { Violation } from './world/world.ts';

export interface RunOptions extends Choices {
  readonly rules?: BrokenRuleName | undefined;
}

export interface Failure extends Violation {
  readonly seed: number;
  /** True if the seed is beyond the conditions of every guarantee that it violates. */
  readonly isBestEffort: boolean;
}

export const RULE_IDS = Object.keys(RULES) as Rule[];
const COVERING_SEEDS = 1_000;
const COUNTS = ['seeds', 'seedsBeyond', 'answers', 'errors', 'reused', 'results', 'paidCalls'] as const;

/** The totals of many runs. `results`, `paidCalls` and `topShare` are those of the profile `steady`. */
export type Tally = Record<(typeof COUNTS)[number] | 'topShare', number> & {
  readonly failures: Failure[];
  readonly decisions: Decisions;
};

export function emptyTally(): Tally {
  return {
    seeds: 0,
    seedsBeyond: 0,
    answers: 0,
    errors: 0,
    reused: 0,
    results: 0,
    paidCalls: 0,
    topShare: 0,
    failures: [],
    decisions: {},
  };
}

export function addTally(to: Tally, one: Tally): void {
  for (const count of COUNTS) to[count] += one[count];
  for (const rule of RULE_IDS) to.decisions[rule] = (to.decisions[rule] ?? 0) + (one.decisions[rule] ?? 0);
  to.topShare = Math.max(to.topShare, one.topShare);
  to.failures.push(...one.failures);
}

/** The rules that should have decided in a run, but did not. A short or narrowed run need not reach any. */
export function findIdleRules(options: RunOptions, { seeds, decisions }: Tally): Rule[] {
  const { profile, chain, blockMs, backends, gateways, faults, clients, software } = options;
  const isNarrowed =
    (profile ?? chain ?? blockMs ?? backends ?? gateways ?? faults ?? clients ?? software) !== undefined;
  return isNarrowed || seeds < COVERING_SEEDS ? [] : RULE_IDS.filter((rule) => !decisions[rule]);
}

/** True if a rule is broken on purpose, and this is the check that must notice. */
export function isCatch({ rules }: RunOptions, { check }: Violation): boolean {
  return rules !== undefined && check === BROKEN_RULES[rules].caughtBy;
}

/** Also the task of the worker threads. */
export async function runSeed({ args, seed }: { args: RunOptions; seed: number }): Promise<Tally> {
  const { violations, isWithinConditions, counts, bill, decisions } = await withBrokenRule(args.rules, () =>
    simulate(scenarioOf(seed, args)),
  );
  const binding = violations.find(({ check }) => isWithinConditions || !CONDITIONAL_CHECKS.includes(check));
  const first = violations.find((violation) => isCatch(args, violation)) ?? binding ?? violations[0];
  const failures = first === undefined ? [] : [{ seed, ...first, isBestEffort: binding === undefined }];
  return {
    ...emptyTally(),
    seeds: 1,
    seedsBeyond: Number(!isWithinConditions),
    ...counts,
    ...bill,
    failures,
    decisions,
  };
}

import { execFileSync } from 'node:child_process';
import { basename } from 'node:path';
import { checkoutOf } from '#test/e2e/releases.ts';
import { LATEST_RELEASE } from '#test/e2e/scenarios.ts';
import { findBuild } from '../cluster/systems.ts';
import type { Build } from '../cluster/validator.ts';
import { describeMachine, ROOT, today } from './measure.ts';
import { UsageError } from './options.ts';

export const SIDES = ['baseline', 'candidate'] as const;
export type Side = (typeof SIDES)[number];
export type Pair<T> = Readonly<Record<Side, T>>;

interface Comparison extends Pair<Build> {
  /** True if it compares this checkout with the last release. No other comparison writes a result. */
  readonly isUsual: boolean;
  /** Names the builds, the machine and the date. */
  readonly description: string;
}

export function pairOf<T>(value: (side: Side) => T): Pair<T> {
  return { baseline: value('baseline'), candidate: value('candidate') };
}

export function chooseComparison(flags: Pair<string | undefined> & { node: string }): Comparison {
  const candidate = findBuild(flags.candidate ?? ROOT, flags.node);
  const baseline = findBuild(flags.baseline ?? buildLatestRelease(), flags.node);
  const before = flags.baseline === undefined ? `release ${baseline.release}` : basename(baseline.checkout);
  const after = flags.candidate === undefined ? 'this checkout' : basename(candidate.checkout);
  return {
    baseline,
    candidate,
    isUsual: flags.baseline === undefined && flags.candidate === undefined,
    description: `The baseline is ${before} and the candidate is ${after}, both on Node.js ${candidate.version}. ${describeMachine()}; ${today()}.`,
  };
}

/** Returns its checkout. A child process builds it, so that the build's output stays out of the report. */
function buildLatestRelease(): string {
  const { commit } = LATEST_RELEASE;
  const script = `(await import('./test/e2e/releases.ts')).buildRelease('${commit}')`;
  try {
    execFileSync(process.execPath, ['--input-type=module', '-e', script], { cwd: ROOT, stdio: ['ignore', 2, 2] });
  } catch {
    throw new UsageError(
      `Cannot build the last release (commit ${commit}). Fetch the Git history, or pass --baseline CHECKOUT.`,
    );
  }
  return checkoutOf(commit);
}

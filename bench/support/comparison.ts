import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { checkoutOf, RELEASED_VERSION } from '#test/e2e/releases.ts';
import { LATEST_RELEASE } from '#test/e2e/scenarios.ts';
import { findBuild } from '../cluster/systems.ts';
import { type Build, potoroo, type System } from '../cluster/validator.ts';
import { describeMachine, ROOT, today } from './measure.ts';

/** The options of the benchmarks that compare two builds. bench/README.md describes them. */
export const COMPARISON_OPTIONS = { baseline: undefined, candidate: undefined, node: process.execPath };

/** After the first block. An idle node compacts its heaps 20 s after its start, which would distort a measurement. */
export const SETTLE_SECONDS = 24;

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

/** Validators of these builds, at a protocol version that the last release has too. */
export function comparedSystem(builds: readonly Build[]): System {
  return Object.assign(potoroo(builds), { protocolVersion: RELEASED_VERSION });
}

export function chooseComparison(flags: Pair<string | undefined> & { node: string }): Comparison {
  const candidate = findBuild(flags.candidate ?? ROOT, flags.node);
  const baseline = findBuild(flags.baseline ?? buildLatestRelease(), flags.node);
  const { version } = JSON.parse(readFileSync(join(baseline.checkout, 'package.json'), 'utf8')) as { version: string };
  const before = flags.baseline === undefined ? `release ${version}` : basename(baseline.checkout);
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
  const script = `(await import('./dist/test/e2e/releases.js')).buildRelease('${commit}')`;
  try {
    execFileSync(process.execPath, ['--input-type=module', '-e', script], { cwd: ROOT, stdio: ['ignore', 2, 2] });
  } catch {
    throw new Error(
      `Cannot build the last release (commit ${commit}). Fetch the Git history, or pass --baseline CHECKOUT.`,
    );
  }
  return checkoutOf(commit);
}

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { withoutExtraCertificates } from '../support/environment.ts';
import { ROOT } from '../support/pages.ts';
import { CACHE } from '../support/programs.ts';
import { hasCommit } from './git.ts';
import type { Job } from './plan.ts';
import { commandOf, type Release } from './scenario.ts';
import type { Result } from './schedule.ts';

/** Time for a scenario to stop its nodes before it is killed. */
const GRACE_MS = 15_000;

export interface RunOptions {
  /** What remains of the budget. It applies to optional jobs. */
  readonly secondsLeft: number;
  /** Where the output goes: a file descriptor, or this process's own output. */
  readonly output: number | 'inherit';
  /** Its reason is the name of the signal that interrupted the runner. */
  readonly interrupt: AbortSignal;
}

const releasesOf = ({ size }: Job): Release[] => (size.args ?? []).filter((arg) => typeof arg !== 'string');
const checkoutOf = ({ commit }: Release): string => join(CACHE, 'releases', commit);

/** What this machine lacks to run the job. */
export function findMissing(job: Job): string[] {
  const commits = releasesOf(job).filter(({ commit }) => !hasCommit(ROOT, commit));
  return [
    ...(job.scenario.needs ?? []).flatMap((requirement) => requirement() ?? []),
    ...commits.map(({ commit }) => `commit ${commit} in the Git history`),
  ];
}

export async function runJob(job: Job, { secondsLeft, output, interrupt }: RunOptions): Promise<Result> {
  const startMs = performance.now();
  const isBudgeted = job.isOptional && secondsLeft < job.limitSeconds;
  const timeout = AbortSignal.timeout(Math.ceil(1_000 * Math.max(0, isBudgeted ? secondsLeft : job.limitSeconds)));
  const stop = AbortSignal.any([interrupt, timeout]);
  const commands = [
    ...(job.scenario.prepare ?? []).map(({ command }) => [...command]),
    ...releasesOf(job).map((release) => ['dist/test/e2e/build-release.js', release.commit, checkoutOf(release)]),
    [
      ...commandOf(job.scenario),
      ...(job.size.args ?? []).map((arg) => (typeof arg === 'string' ? arg : checkoutOf(arg))),
    ],
  ];
  let failure: string | null = null;
  for (const command of commands) if (!stop.aborted) failure ??= await runNode(command, output, stop);

  const result = { job, seconds: (performance.now() - startMs) / 1_000 };
  if (interrupt.aborted) return { ...result, outcome: 'left out', reason: 'interrupted' };
  if (timeout.aborted && isBudgeted)
    return { ...result, outcome: 'left out', reason: 'stopped at the end of the budget' };
  if (timeout.aborted) return { ...result, outcome: 'failed', reason: `stopped at its limit of ${job.limitSeconds} s` };
  return failure === null ? { ...result, outcome: 'passed' } : { ...result, outcome: 'failed', reason: failure };
}

/** Runs Node.js in a process group of its own, and leaves no process in that group. Returns why it failed, or null. */
async function runNode(args: string[], output: RunOptions['output'], stop: AbortSignal): Promise<string | null> {
  const env = withoutExtraCertificates();
  const child = spawn(process.execPath, args, { cwd: ROOT, env, detached: true, stdio: ['ignore', output, output] });
  const signalGroup = (signal: NodeJS.Signals): void => {
    try {
      process.kill(-child.pid!, signal);
    } catch {
      // The group is empty.
    }
  };
  let killTimer: NodeJS.Timeout | undefined;
  const terminate = (): void => {
    // The sweep reports what it has recorded when it gets SIGINT.
    signalGroup(stop.reason === 'SIGINT' ? 'SIGINT' : 'SIGTERM');
    killTimer = setTimeout(() => signalGroup('SIGKILL'), GRACE_MS);
  };
  stop.addEventListener('abort', terminate);
  const [code, signal] = await once(child, 'exit');
  stop.removeEventListener('abort', terminate);
  clearTimeout(killTimer);
  // A network that the scenario has left behind stops its nodes and databases on this signal.
  if (!stop.aborted) signalGroup('SIGTERM');
  if (code === 0) return null;
  return code === null ? `killed by ${signal}` : `exit code ${code}`;
}

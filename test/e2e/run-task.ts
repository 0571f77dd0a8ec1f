import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { ROOT } from '#test/support/pages.ts';
import { ProcessTree } from './process-tree.ts';
import type { Task } from './scenario.ts';
import type { Result } from './schedule.ts';

/** Time for a scenario to stop its nodes before it is killed. What it leaves behind gets the same time again. */
const GRACE_MS = 15_000;
/** How the spec reporter prints a test or a suite that was skipped because the machine lacks something. */
const SKIPPED_TEST = /^\s*﹣ .* # (.*(?:needs|missing|installed|not found).*)$/m;

export interface RunOptions {
  readonly timeoutSeconds: number;
  /** The file for its output, or null for this process's own output. */
  readonly log: string | null;
  /** Its reason is the name of the signal that interrupted the runner. */
  readonly interrupt: AbortSignal;
  readonly graceMs?: number;
}

/** Runs a task, and leaves none of its processes behind. */
export async function runTask(task: Task, options: RunOptions): Promise<Result> {
  const { timeoutSeconds, log, interrupt, graceMs = GRACE_MS } = options;
  const startMs = performance.now();
  const output = log === null ? 'inherit' : openSync(log, 'w');
  const tree = new ProcessTree([process.execPath, ...task.command], {
    cwd: ROOT,
    stdio: ['ignore', output, output],
  });
  if (task.isBackground) tree.lowerPriority();
  if (output !== 'inherit') closeSync(output);

  let stoppedAs: string | undefined;
  const stop = (reason: string): void => {
    stoppedAs ??= reason;
    // The sweep reports what it has recorded when it gets SIGINT.
    tree.signalGroup(interrupt.reason === 'SIGINT' ? 'SIGINT' : 'SIGTERM');
    timers.push(setTimeout(() => tree.signalGroup('SIGKILL'), graceMs));
  };
  const timers = [setTimeout(() => stop('timed out'), 1_000 * timeoutSeconds)];
  const onInterrupt = (): void => stop('interrupted');
  interrupt.addEventListener('abort', onInterrupt);
  const [code, signal] = await once(tree.root, 'exit');
  interrupt.removeEventListener('abort', onInterrupt);
  for (const timer of timers) clearTimeout(timer);
  await tree.end(graceMs);

  const ran = { task, seconds: (performance.now() - startMs) / 1_000, cpuSeconds: tree.cpuSeconds };
  if (stoppedAs !== undefined) return { ...ran, outcome: 'failed', reason: stoppedAs };
  if (code !== 0) return { ...ran, outcome: 'failed', reason: signal ? `killed by ${signal}` : `exit code ${code}` };
  const skip = log === null ? null : SKIPPED_TEST.exec(readFileSync(log, 'utf8'));
  return skip
    ? { ...ran, outcome: 'skipped', reason: `a test was skipped: ${skip[1]}` }
    : { ...ran, outcome: 'passed' };
}

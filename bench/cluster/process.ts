import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { RunningProcess } from '#test/support/running-command.ts';
import { ProcessTable, unlessGone } from '../support/processes.ts';

/** A validator of any system stops within a few seconds. */
const STOP_MS = 10_000;

const thaws = new WeakMap<RunningProcess, () => void>();

/** Starts a program that exits when its standard input and its IPC channel close, and therefore with this process. */
export function startTethered(command: readonly string[], log: string, variables = {}): RunningProcess {
  mkdirSync(dirname(log), { recursive: true });
  // Each gets its own session, because Linux may divide CPU time by session.
  return new RunningProcess(command, { log, isTethered: true, detached: true, env: { ...process.env, ...variables } });
}

/** Suspends tethered programs and their descendants, until one of them is thawed or stopped, or this process ends. */
export function freeze(processes: readonly RunningProcess[]): void {
  const running = processes.filter((one) => !thaws.has(one) && !one.hasExited && one.child.connected);
  if (running.length === 0) return;
  const table = new ProcessTable();
  const pids = running.flatMap(({ pid }) => [pid, ...table.descendants(pid)]);
  const signal = (name: NodeJS.Signals): void => {
    for (const pid of pids) unlessGone(() => process.kill(pid, name), false);
  };
  // A frozen program cannot notice that this process was killed. The guard can, because its input then closes.
  const script = `read line; kill -CONT ${pids.join(' ')}`;
  const guard = spawn('sh', ['-c', script], { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
  signal('SIGSTOP');
  const thawAll = (): void => {
    signal('SIGCONT');
    guard.kill();
    for (const one of running) thaws.delete(one);
  };
  for (const one of running) thaws.set(one, thawAll);
}

export function thaw(processes: readonly RunningProcess[]): void {
  for (const one of processes) thaws.get(one)?.();
}

export async function stopTethered(running: RunningProcess): Promise<void> {
  thaw([running]);
  const { child, hasExited } = running;
  if (hasExited) return;
  const exited = once(child, 'exit');
  child.stdin?.end();
  if (child.connected) child.disconnect();
  const timer = setTimeout(() => child.kill('SIGKILL'), STOP_MS);
  await exited;
  clearTimeout(timer);
}

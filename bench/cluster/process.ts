import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { RunningProcess } from '../../test/support/running-command.ts';

/** A validator of either system stops within a few seconds. */
const STOP_MS = 10_000;

/** Starts a program that exits when its standard input and its IPC channel close, and therefore with this process. */
export function startTethered(command: readonly string[], log: string, variables = {}): RunningProcess {
  mkdirSync(dirname(log), { recursive: true });
  // Each gets its own session, because Linux may divide CPU time by session.
  return new RunningProcess(command, { log, isTethered: true, detached: true, env: { ...process.env, ...variables } });
}

export async function stopTethered({ child, hasExited }: RunningProcess): Promise<void> {
  if (hasExited) return;
  const exited = once(child, 'exit');
  child.stdin?.end();
  if (child.connected) child.disconnect();
  const timer = setTimeout(() => child.kill('SIGKILL'), STOP_MS);
  await exited;
  clearTimeout(timer);
}

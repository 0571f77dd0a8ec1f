import { readdirSync, readFileSync } from 'node:fs';
import { RunningProcess } from '#test/support/running-command.ts';

export interface Command {
  readonly program: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly cwd: string;
  /** The user and group ID. Default: those of this process. */
  readonly user?: number | undefined;
}

const started: ProcessGroup[] = [];

// A failed or interrupted run leaves no process behind.
process.once('exit', () => {
  for (const group of started) group.kill();
});

/** A process in a group of its own. As in a container, killing it also kills what it has started. */
export class ProcessGroup extends RunningProcess {
  constructor({ program, args, env, cwd, user }: Command, log?: string) {
    super([program, ...args], { env, cwd, uid: user, gid: user, detached: true, log });
    started.push(this);
  }

  kill(): void {
    if (this.hasExited) return;
    // The embedded database has a process group of its own.
    for (const leader of [this.pid, ...childrenOf(this.pid)]) {
      try {
        process.kill(-leader, 'SIGKILL');
      } catch {
        // There is no such group, or it is empty.
      }
    }
  }

  /** Sends SIGTERM, and SIGKILL after the grace period. */
  async stop(graceMs: number): Promise<void> {
    const deadline = setTimeout(() => this.kill(), graceMs);
    await this.end();
    clearTimeout(deadline);
  }
}

function childrenOf(parent: number): number[] {
  const isChild = (pid: string): boolean => {
    try {
      return readFileSync(`/proc/${pid}/status`, 'utf8').includes(`\nPPid:\t${parent}\n`);
    } catch {
      return false;
    }
  };
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name) && isChild(name))
    .map(Number);
}

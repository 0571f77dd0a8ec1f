import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, openSync, readdirSync, readFileSync } from 'node:fs';

export interface Command {
  readonly program: string;
  readonly args: readonly string[];
  readonly env: NodeJS.ProcessEnv;
  readonly cwd: string;
  /** The user and group ID. Default: those of this process. */
  readonly user?: number | undefined;
}

/** The shell's exit code of a process that was killed. */
const KILLED = 137;
const live = new Set<Child>();

// A failed or interrupted run leaves no process behind.
process.once('exit', () => {
  for (const child of live) child.kill();
});

/** A process in a group of its own. As in a container, killing it also kills what it has started. */
export class Child {
  /** Resolves with the exit code. */
  readonly exited: Promise<number>;
  readonly #process: ChildProcess;

  constructor({ program, args, env, cwd, user }: Command, logFile: string) {
    const log = openSync(logFile, 'a');
    this.#process = spawn(program, args, {
      env,
      cwd,
      uid: user,
      gid: user,
      detached: true,
      stdio: ['ignore', log, log],
    });
    closeSync(log);
    live.add(this);
    this.exited = new Promise<number>((resolve) => {
      this.#process.once('exit', (code) => resolve(code ?? KILLED)).once('error', () => resolve(KILLED));
    }).finally(() => live.delete(this));
  }

  get isRunning(): boolean {
    return live.has(this);
  }

  kill(): void {
    const { pid } = this.#process;
    if (!this.isRunning || pid === undefined) return;
    // The embedded database has a process group of its own.
    for (const leader of [pid, ...childrenOf(pid)]) {
      try {
        process.kill(-leader, 'SIGKILL');
      } catch {
        // There is no such group, or it is empty.
      }
    }
  }

  /** Sends SIGTERM, and SIGKILL after the grace period. */
  async stop(graceMs: number): Promise<void> {
    this.#process.kill('SIGTERM');
    const deadline = setTimeout(() => this.kill(), graceMs);
    await this.exited;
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

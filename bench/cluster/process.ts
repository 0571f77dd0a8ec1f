import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';

/** A validator of either system stops within a few seconds. */
const STOP_MS = 10_000;
const LOG_TAIL_BYTES = 2_000;

/** A program that exits when its standard input and its IPC channel close, and therefore with this process. */
export class BackgroundProcess {
  readonly #child: ChildProcess;
  readonly #log: string;

  constructor([program, ...words]: readonly string[], log: string, variables: NodeJS.ProcessEnv = {}) {
    mkdirSync(dirname(log), { recursive: true });
    const file = openSync(log, 'a');
    const env = { ...process.env, ...variables };
    // Each gets its own session, because Linux may divide CPU time by session.
    this.#child = spawn(program!, words, { stdio: ['pipe', file, file, 'ipc'], detached: true, env });
    this.#log = log;
    closeSync(file);
  }

  get pid(): number {
    return this.#child.pid!;
  }

  /** @throws if the program has exited, with the end of its log */
  assertRunning(): void {
    if (!this.#hasExited) return;
    const tail = readFileSync(this.#log).subarray(-LOG_TAIL_BYTES);
    throw new Error(`${this.#child.spawnargs.join(' ')} has exited:\n${tail}`);
  }

  async stop(): Promise<void> {
    if (this.#hasExited) return;
    const exited = once(this.#child, 'exit');
    this.#child.stdin?.end();
    if (this.#child.connected) this.#child.disconnect();
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), STOP_MS);
    await exited;
    clearTimeout(timer);
  }

  get #hasExited(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }
}

import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { BIN, LIMIT_MS } from './command.ts';

const LOG_TAIL_BYTES = 2_000;

interface ProcessOptions extends SpawnOptions {
  /** A file that gets the output instead of `output`. */
  readonly log?: string | undefined;
  /** Gives it a standard input and an IPC channel, which close when this process ends. */
  readonly isTethered?: boolean;
}

/** A child process and its output. */
export class RunningProcess {
  /** Resolves with the exit code, or null after a signal. */
  readonly exit: Promise<number | null>;
  readonly child: ChildProcess;
  /** Standard output and standard error, interleaved. */
  output = '';
  stdout = '';
  readonly #log: string | undefined;
  readonly #events = new EventEmitter();

  constructor([program, ...parameters]: readonly string[], { log, isTethered, ...options }: ProcessOptions = {}) {
    const sink = log === undefined ? 'pipe' : openSync(log, 'a');
    const stdio: SpawnOptions['stdio'] = isTethered ? ['pipe', sink, sink, 'ipc'] : ['ignore', sink, sink];
    this.child = spawn(program!, parameters, { stdio, ...options });
    this.#log = log;
    if (sink !== 'pipe') closeSync(sink);
    this.exit = once(this.child, 'close').then(([code]) => code as number | null);
    this.child.stdout?.on('data', (chunk) => (this.stdout += chunk));
    for (const stream of [this.child.stdout, this.child.stderr]) {
      stream?.on('data', (chunk) => {
        this.output += chunk;
        this.#events.emit('output');
      });
    }
  }

  get pid(): number {
    return this.child.pid!;
  }

  get hasExited(): boolean {
    return (this.child.exitCode ?? this.child.signalCode) !== null;
  }

  assertRunning(): void {
    if (!this.hasExited) return;
    const { spawnargs, exitCode, signalCode } = this.child;
    const output = this.#log === undefined ? this.output : readFileSync(this.#log).subarray(-LOG_TAIL_BYTES);
    throw new Error(`${spawnargs.join(' ')} exited (${exitCode ?? signalCode}):\n${output}`);
  }

  /** Resolves at once, so that a test can kill the process at that line. @throws if it ends without a match */
  async waitForOutput(pattern: RegExp): Promise<RegExpExecArray> {
    const signal = AbortSignal.timeout(LIMIT_MS);
    for (;;) {
      const match = pattern.exec(this.output);
      if (match !== null) return match;
      const more = once(this.#events, 'output', { signal }).catch(() => {
        throw new Error(`not within ${LIMIT_MS} ms: ${pattern}`);
      });
      await Promise.race([more, this.exit.then(() => this.assertRunning())]);
    }
  }

  end(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    this.child.kill(signal);
    return this.exit;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.end();
  }
}

/** A running `potoroo` command. */
export class RunningCommand extends RunningProcess {
  constructor(...parameters: string[]) {
    super([process.execPath, BIN, ...parameters]);
  }
}

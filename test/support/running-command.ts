import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { BIN, until } from './command.ts';

/** A child process and its output. */
export class RunningProcess {
  /** Resolves with the exit code, or null after a signal. */
  readonly exit: Promise<number | null>;
  readonly child: ChildProcess;
  /** Standard output and standard error, interleaved. */
  output = '';
  stdout = '';

  /** @param log a file that gets the output instead of `output` */
  constructor(
    [program, ...parameters]: readonly string[],
    { log, ...options }: SpawnOptions & { log?: string | undefined } = {},
  ) {
    const sink = log === undefined ? 'pipe' : openSync(log, 'a');
    this.child = spawn(program!, parameters, { stdio: ['ignore', sink, sink], ...options });
    if (sink !== 'pipe') closeSync(sink);
    this.exit = once(this.child, 'close').then(([code]) => code as number | null);
    this.child.stdout?.on('data', (chunk) => (this.stdout += chunk));
    for (const stream of [this.child.stdout, this.child.stderr]) stream?.on('data', (chunk) => (this.output += chunk));
  }

  get pid(): number {
    return this.child.pid!;
  }

  get hasExited(): boolean {
    return (this.child.exitCode ?? this.child.signalCode) !== null;
  }

  assertRunning(): void {
    const { spawnargs, exitCode, signalCode } = this.child;
    if (this.hasExited) throw new Error(`${spawnargs.join(' ')} exited (${exitCode ?? signalCode}):\n${this.output}`);
  }

  /** @throws if the process exits first */
  waitForOutput(pattern: RegExp): Promise<RegExpExecArray> {
    return until(`${pattern}`, () => {
      this.assertRunning();
      return pattern.exec(this.output) ?? undefined;
    });
  }

  end(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    this.child.kill(signal);
    return this.exit;
  }
}

/** A running `potoroo` command. */
export class RunningCommand extends RunningProcess {
  constructor(...parameters: string[]) {
    super([process.execPath, BIN, ...parameters]);
  }
}

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { BIN, until } from './command.ts';

/** A process of the command line, with what it has written. */
export class RunningCommand {
  readonly #process: ChildProcess;
  readonly #ended: Promise<number | null>;
  output = '';
  stdout = '';

  constructor(...parameters: string[]) {
    this.#process = spawn(process.execPath, [BIN, ...parameters], { stdio: ['ignore', 'pipe', 'pipe'] });
    this.#ended = once(this.#process, 'close').then(([code]) => code as number | null);
    this.#process.stdout?.on('data', (chunk) => {
      this.stdout += chunk;
    });
    for (const stream of [this.#process.stdout, this.#process.stderr]) {
      stream?.on('data', (chunk) => {
        this.output += chunk;
      });
    }
  }

  get pid(): number {
    return this.#process.pid!;
  }

  says(pattern: RegExp): Promise<RegExpExecArray> {
    return until(`${pattern}`, () => {
      if (this.#process.exitCode !== null) throw new Error(`it ended: ${this.output}`);
      return pattern.exec(this.output) ?? undefined;
    });
  }

  end(signal: NodeJS.Signals): Promise<number | null> {
    this.#process.kill(signal);
    return this.#ended;
  }
}

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { openSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../support/command.ts';

/** A machine that is busy with all the others. */
const START_MS = 120_000;

/** A program that is killed at any moment, and started again. */
export class ManagedProcess {
  readonly #command: readonly string[];
  readonly #log: string;
  readonly #url: string;
  #process: ChildProcess | undefined;

  /** @param log file that gets what it prints. @param url answers once the program is up */
  constructor(command: readonly string[], { log, url }: { log: string; url: string }) {
    this.#command = command;
    this.#log = log;
    this.#url = url;
  }

  async start(): Promise<void> {
    const [program, ...parameters] = this.#command;
    const log = openSync(this.#log, 'a');
    const child = spawn(program!, parameters, { stdio: ['ignore', log, log] });
    this.#process = child;
    const isUp = async (): Promise<true | undefined> => {
      if (child.exitCode !== null) throw new Error(`${program} ended by itself: see ${this.#log}`);
      return fetch(this.#url).then(
        () => true,
        () => undefined,
      );
    };
    await until(`an answer of ${this.#url}`, isUp, START_MS);
  }

  /** Has it do nothing for a while, with all its connections open. */
  async holdUp(timeMs: number): Promise<void> {
    this.#process?.kill('SIGSTOP');
    await sleep(timeMs);
    this.#process?.kill('SIGCONT');
  }

  /** Makes it read its configuration again. */
  reload(): void {
    this.#process?.kill('SIGHUP');
  }

  async end(signal: NodeJS.Signals): Promise<void> {
    const child = this.#process;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const ended = once(child, 'exit');
    child.kill(signal);
    await ended;
  }
}

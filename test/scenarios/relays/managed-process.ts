import { retryUntil } from '#test/support/command.ts';
import type { Fixture } from '#test/support/relays/fixture.ts';
import { RunningProcess } from '#test/support/running-command.ts';

/** Generous, because one machine runs all parts. */
const START_MS = 120_000;

/** An HTTP server process that a scenario kills and restarts. */
export class ManagedProcess {
  readonly #command: readonly string[];
  readonly #options: { log: string; url: string };
  #process: RunningProcess | undefined;

  /** @param options the file for its output, and a URL that responds once it is up */
  constructor(fixture: Fixture, command: readonly string[], options: { log: string; url: string }) {
    this.#command = command;
    this.#options = options;
    fixture.defer(() => this.end('SIGTERM'));
  }

  /** True from `start` to `end`. @throws if the process has exited by itself */
  get isRunning(): boolean {
    this.#process?.assertRunning();
    return this.#process !== undefined;
  }

  async start(): Promise<void> {
    const { log, url } = this.#options;
    const started = new RunningProcess(this.#command, { log });
    this.#process = started;
    const request = () => fetch(url);
    await retryUntil(`a response of ${url} (see ${log})`, request, START_MS, () => started.assertRunning());
  }

  /** Suspends the process during some work. Its connections stay open. */
  async suspendDuring(work: () => Promise<void>): Promise<void> {
    this.#process?.child.kill('SIGSTOP');
    await work().finally(() => this.#process?.child.kill('SIGCONT'));
  }

  /** Makes it read its configuration again. */
  reload(): void {
    this.#process?.child.kill('SIGHUP');
  }

  async end(signal: NodeJS.Signals): Promise<void> {
    const ending = this.#process;
    this.#process = undefined;
    // A suspended process cannot shut down.
    ending?.child.kill('SIGCONT');
    await ending?.end(signal);
  }
}

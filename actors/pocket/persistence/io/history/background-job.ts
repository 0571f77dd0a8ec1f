import type { Logger } from 'pino';
import type { Clock } from '../../../../../runtime/clock.ts';
import { SerialQueue } from '../../../../../runtime/util/serial-queue.ts';
import { IndexPageBuilder } from '../../core/history/index-pages.ts';
import type { Database } from '../database.ts';
import type { Runner } from '../sql/statement.ts';

const RETRY_MS = 2_000;

export interface JobOptions {
  readonly database: Database;
  readonly clock: Clock;
  readonly log: Logger;
}

/** @returns false if there was nothing to do */
type Step = (run: Runner, builder: IndexPageBuilder) => Promise<boolean>;

/** Repeats a step of the indexer until it finds nothing to do, and retries it after a failure. */
export class BackgroundJob {
  readonly #options: JobOptions;
  readonly #step: Step;
  readonly #queue = new SerialQueue();
  #builder = new IndexPageBuilder();
  #isWanted = false;
  #isRunning = false;
  #isStopped = false;
  #isFailing = false;
  #cancelRetry: (() => void) | null = null;

  constructor(options: JobOptions, step: Step) {
    this.#options = options;
    this.#step = step;
  }

  /** At least one step begins after this call. */
  wake(): void {
    this.#cancelRetry?.();
    this.#isWanted = true;
    if (!this.#isRunning) void this.#work();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelRetry?.();
  }

  /** Takes one step, in turn with the others. */
  step(deadlineMs: number): Promise<boolean> {
    return this.exclusive(async () => {
      try {
        return await this.#step((work) => this.#options.database.run(deadlineMs, work), this.#builder);
      } catch (error) {
        // A statement that timed out may not have been sent yet, so its buffer must not be overwritten.
        this.#builder = new IndexPageBuilder();
        throw error;
      }
    });
  }

  /** Runs `work` between two steps. */
  exclusive<T>(work: () => Promise<T>): Promise<T> {
    return this.#queue.run(work);
  }

  async #work(): Promise<void> {
    const { clock, log } = this.#options;
    this.#isRunning = true;
    try {
      while (this.#isWanted && !this.#isStopped) {
        this.#isWanted = false;
        // A single attempt: the timer is the retry.
        if (await this.step(clock.monotonicMs())) this.#isWanted = true;
      }
      this.#isFailing = false;
    } catch (error) {
      if (this.#isStopped) return;
      if (!this.#isFailing) log.warn({ err: error }, 'indexing failed: retrying');
      this.#isFailing = true;
      this.#cancelRetry = clock.after(RETRY_MS, () => this.wake());
    } finally {
      this.#isRunning = false;
    }
  }
}

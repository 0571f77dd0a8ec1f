import type { Logger } from 'pino';
import type { Clock } from '#runtime/clock.ts';
import { SerialQueue } from '#runtime/util/serial-queue.ts';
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

type JobState =
  | { readonly kind: 'idle' }
  /** `isWanted` asks for another step after the current one. */
  | { readonly kind: 'running'; isWanted: boolean }
  | { readonly kind: 'retrying'; readonly cancel: () => void }
  | { readonly kind: 'stopped' };

/** Repeats a step of the indexer until it finds nothing to do, and retries it after a failure. */
export class BackgroundJob {
  readonly #options: JobOptions;
  readonly #step: Step;
  readonly #queue = new SerialQueue();
  #builder = new IndexPageBuilder();
  #state: JobState = { kind: 'idle' };
  /** An outage is logged once, however many retries it lasts. */
  #isFailing = false;

  constructor(options: JobOptions, step: Step) {
    this.#options = options;
    this.#step = step;
  }

  /** At least one step begins after this call. */
  wake(): void {
    if (this.#state.kind === 'retrying') this.#state.cancel();
    if (this.#state.kind === 'running') this.#state.isWanted = true;
    else if (this.#state.kind !== 'stopped') void this.#work();
  }

  stop(): void {
    if (this.#state.kind === 'retrying') this.#state.cancel();
    this.#state = { kind: 'stopped' };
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
    const running: JobState = { kind: 'running', isWanted: true };
    this.#state = running;
    try {
      while (running.isWanted) {
        running.isWanted = false;
        // A single attempt: the timer is the retry.
        if (await this.step(clock.monotonicMs())) running.isWanted = true;
        if (this.#state !== running) return;
      }
      this.#isFailing = false;
      this.#state = { kind: 'idle' };
    } catch (error) {
      if (this.#state !== running) return;
      if (!this.#isFailing) log.warn({ err: error }, 'indexing failed: retrying');
      this.#isFailing = true;
      this.#state = { kind: 'retrying', cancel: clock.after(RETRY_MS, () => this.wake()) };
    }
  }
}

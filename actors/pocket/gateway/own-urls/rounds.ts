import { type Clock, sleep } from '#runtime/clock.ts';

export interface RoundsOptions {
  readonly clock: Clock;
  /** It must not reject. */
  run(): Promise<void>;
  /** From the start of one round to the start of the next. It is read when a round ends, and by `reschedule`. */
  intervalMs(): number;
  /** The least such time for a round that is requested. */
  readonly minIntervalMs: number;
}

/** Repeats a task at an interval, and sooner on request. Two rounds never overlap. */
export class Rounds {
  readonly #options: RoundsOptions;
  #running: Promise<void> = Promise.resolve();
  #requested: Promise<void> | undefined;
  #beganMs = Number.NEGATIVE_INFINITY;
  #cancelTimer = (): void => undefined;
  #isStopped = false;
  /** True between two rounds, while none is requested. */
  #isWaiting = false;

  constructor(options: RoundsOptions) {
    this.#options = options;
  }

  /** Resolves at the end of a round that begins after this call. The first call starts the repetition. */
  request(): Promise<void> {
    this.#isWaiting = false;
    this.#requested ??= this.#running.then(() => this.#runNext());
    this.#running = this.#requested;
    return this.#requested;
  }

  /** The interval has changed. */
  reschedule(): void {
    if (!this.#isWaiting || this.#isStopped) return;
    const { clock, intervalMs } = this.#options;
    this.#cancelTimer();
    this.#cancelTimer = clock.after(this.#leftMs(intervalMs()), () => void this.request());
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
  }

  async #runNext(): Promise<void> {
    const { clock, run, minIntervalMs } = this.#options;
    this.#cancelTimer();
    if (this.#leftMs(minIntervalMs) > 0) await sleep(clock, this.#leftMs(minIntervalMs));
    this.#requested = undefined;
    if (this.#isStopped) return;
    this.#beganMs = clock.monotonicMs();
    await run();
    this.#isWaiting = this.#requested === undefined;
    this.reschedule();
  }

  #leftMs(afterMs: number): number {
    return Math.max(0, this.#beganMs + afterMs - this.#options.clock.monotonicMs());
  }
}

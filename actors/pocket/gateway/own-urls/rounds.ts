import { type Clock, sleep } from '#runtime/clock.ts';

export interface RoundsOptions {
  readonly clock: Clock;
  /** It must not reject. */
  run(): Promise<void>;
  /** From the start of one round to the start of the next. It is read when a round ends. */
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

  constructor(options: RoundsOptions) {
    this.#options = options;
  }

  /** Resolves at the end of a round that begins after this call. The first call starts the repetition. */
  request(): Promise<void> {
    this.#requested ??= this.#running.then(() => this.#runNext());
    this.#running = this.#requested;
    return this.#requested;
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer();
  }

  async #runNext(): Promise<void> {
    const { clock, run, intervalMs, minIntervalMs } = this.#options;
    const leftMs = (afterMs: number): number => Math.max(0, this.#beganMs + afterMs - clock.monotonicMs());
    this.#cancelTimer();
    if (leftMs(minIntervalMs) > 0) await sleep(clock, leftMs(minIntervalMs));
    this.#requested = undefined;
    if (this.#isStopped) return;
    this.#beganMs = clock.monotonicMs();
    await run();
    if (!this.#isStopped) this.#cancelTimer = clock.after(leftMs(intervalMs()), () => void this.request());
  }
}

import { type Clock, sleep } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import { SerialQueue } from '#runtime/util/serial-queue.ts';

/** After a task, the queue pauses this many times as long as the task took. So tasks get a tenth of the time. */
const PAUSE_FACTOR = 9;
/** A task that seems to need a longer pause has mostly waited for a block. */
const MAX_PAUSE_MS = 250;

/** Runs the tasks of unauthenticated clients one at a time, and only between blocks. The caller bounds their number. */
export class SpareTime {
  readonly #clock: Clock;
  readonly #idle: () => Promise<void>;
  readonly #queue = new SerialQueue();
  #resumesAtMs = 0;

  /** @param idle resolves when no block is in progress */
  constructor(clock: Clock, idle: () => Promise<void>) {
    this.#clock = clock;
    this.#idle = idle;
  }

  /** @param deadlineMs on the monotonic clock. @throws DEADLINE_EXCEEDED, and what the task throws */
  run<T>(deadlineMs: number, task: () => Promise<T>): Promise<T> {
    return this.#queue.run(async () => {
      const clock = this.#clock;
      await sleep(clock, Math.max(0, Math.ceil(this.#resumesAtMs - clock.monotonicMs())));
      await this.#idle();
      const startMs = clock.monotonicMs();
      if (startMs >= deadlineMs)
        throw new CodedError('DEADLINE_EXCEEDED', 'The node is busy with blocks. Retry shortly.');
      try {
        return await task();
      } finally {
        const endMs = clock.monotonicMs();
        this.#resumesAtMs = endMs + Math.min(PAUSE_FACTOR * (endMs - startMs), MAX_PAUSE_MS);
      }
    });
  }
}

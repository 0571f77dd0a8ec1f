import type { Clock } from '#runtime/clock.ts';

/** Handshakes share one thread, so starting more at once only makes each of them slower. */
export const MAX_ACTIVE_DIALS = 4;
/** A dial without a TCP connection by then gives up its slot, so that unreachable hosts do not delay others. */
export const SLOT_MS = 2_000;

/** It must not reject. It calls `onConnected` when its handshake begins, and then keeps its slot to the end. */
type Dial = (onConnected: () => void) => Promise<void>;

interface Waiting {
  readonly failures: number;
  readonly dial: Dial;
}

/** Starts dials a few at a time: those with the fewest failures first, and otherwise in order of arrival. */
export class DialQueue {
  readonly #clock: Clock;
  /** The caller queues each of its addresses at most once. */
  readonly #waiting: Waiting[] = [];
  #active = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  push(failures: number, dial: Dial): void {
    const after = this.#waiting.findLastIndex((other) => other.failures <= failures);
    this.#waiting.splice(after + 1, 0, { failures, dial });
    this.#startNext();
  }

  #startNext(): void {
    const next = this.#active < MAX_ACTIVE_DIALS ? this.#waiting.shift() : undefined;
    if (next === undefined) return;
    this.#active++;
    let hasSlot = true;
    const release = (): void => {
      if (!hasSlot) return;
      hasSlot = false;
      cancel();
      this.#active--;
      this.#startNext();
    };
    const cancel = this.#clock.after(SLOT_MS, release);
    void next.dial(cancel).then(release);
  }
}

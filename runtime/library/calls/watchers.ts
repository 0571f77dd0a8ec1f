import type { Clock } from '../../clock.ts';

/** The callbacks and the waits that follow the changes of one object. */
export class Watchers {
  readonly #clock: Clock;
  readonly #callbacks = new Set<() => void>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#callbacks.size;
  }

  add(callback: () => void): void {
    this.#callbacks.add(callback);
  }

  notify(): void {
    for (const callback of this.#callbacks) callback();
  }

  /** Waits until the condition holds at a change. Resolves with false if it did not in time. */
  until(condition: () => boolean, timeoutMs = Infinity): Promise<boolean> {
    if (condition() || timeoutMs <= 0) return Promise.resolve(condition());
    return new Promise((resolve) => {
      const end = (): void => {
        this.#callbacks.delete(check);
        cancel?.();
        resolve(condition());
      };
      const check = (): void => {
        if (condition()) end();
      };
      const cancel = timeoutMs === Infinity ? undefined : this.#clock.after(timeoutMs, end);
      this.#callbacks.add(check);
    });
  }
}

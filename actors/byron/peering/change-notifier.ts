import type { Clock } from '#runtime/clock.ts';

/** Lets many tasks wait for the next change without missing one that happens while they read. */
export class ChangeNotifier {
  #count = 0;
  readonly #waiting = new Set<() => void>();

  /** Read this before reading the state, and pass it to `after`. */
  get count(): number {
    return this.#count;
  }

  /** Resolves once there was a change since `count`. */
  async after(count: number): Promise<void> {
    if (count === this.#count) await new Promise<void>((resolve) => this.#waiting.add(resolve));
  }

  /** Like `after`, but also resolves after `timeoutMs`. A race with `after` would retain a waiter for each timeout. */
  async afterOrTimeout(count: number, clock: Clock, timeoutMs: number): Promise<void> {
    if (count !== this.#count) return;
    await new Promise<void>((resolve) => {
      const wake = (): void => {
        this.#waiting.delete(wake);
        cancel();
        resolve();
      };
      const cancel = clock.after(timeoutMs, wake);
      this.#waiting.add(wake);
    });
  }

  notify(): void {
    this.#count++;
    for (const resolve of this.#waiting) resolve();
    this.#waiting.clear();
  }
}

import type { CancelSignal } from '#runtime/io/http/cancellation.ts';

/** Limits concurrent requests. The others wait in order of arrival; the caller bounds their number. */
export class RequestSlots {
  readonly #waiting = new Set<() => void>();
  #free: number;

  constructor(size: number) {
    this.#free = size;
  }

  tryTake(): boolean {
    if (this.#free === 0) return false;
    this.#free--;
    return true;
  }

  /** Waits for a slot after `tryTake` has failed. Resolves with false at the timeout or the signal. */
  wait(timeoutMs: number, signal: CancelSignal | undefined): Promise<boolean> {
    return new Promise((resolve) => {
      const end = (isTaken: boolean): void => {
        this.#waiting.delete(take);
        clearTimeout(timer);
        signal?.removeEventListener('abort', giveUp);
        resolve(isTaken);
      };
      const take = (): void => end(true);
      const giveUp = (): void => end(false);
      const timer = setTimeout(giveUp, timeoutMs);
      this.#waiting.add(take);
      if (signal?.aborted) giveUp();
      else signal?.addEventListener('abort', giveUp);
    });
  }

  release(): void {
    const [next] = this.#waiting;
    if (next === undefined) this.#free++;
    else next();
  }
}

/** Runs asynchronous tasks one at a time, in order. It has no limit, so each caller bounds what it queues. */
export class SerialQueue {
  #last: Promise<unknown> = Promise.resolve();

  /** Starts the task when all earlier ones have settled. Its failure does not affect later tasks. */
  run<T>(task: () => T | Promise<T>): Promise<T> {
    const result = this.#last.then(task);
    // The result is dropped, because it may be large.
    const drop = (): void => undefined;
    this.#last = result.then(drop, drop);
    return result;
  }

  /** Resolves when the tasks queued so far have settled. It never rejects. */
  async settled(): Promise<void> {
    await this.#last;
  }
}

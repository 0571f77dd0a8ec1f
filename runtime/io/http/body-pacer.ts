/** A body up to this size takes well under a millisecond to handle, and never waits. */
const SMALL_BYTES = 8 * 1024;
/** Handling this much of the densest JSON takes about 20 ms. */
const BYTES_PER_TURN = 256 * 1024;

/**
 * Spreads large bodies over turns of the event loop. Uploads that run side by side end in the same turn, and small
 * requests would wait until all of them are parsed. The server's memory limit bounds the queue.
 */
export class BodyPacer {
  readonly #waiting: { readonly bytes: number; resolve(): void }[] = [];
  /** Of the bodies that have started in this turn. The next turn is scheduled while it is above 0. */
  #bytes = 0;

  /** Returns undefined if the body can be handled at once. */
  wait(bytes: number): Promise<void> | undefined {
    if (bytes <= SMALL_BYTES) return undefined;
    if (this.#bytes >= BYTES_PER_TURN) return new Promise((resolve) => this.#waiting.push({ bytes, resolve }));
    this.#start(bytes);
    return undefined;
  }

  #start(bytes: number): void {
    if (this.#bytes === 0) setImmediate(() => this.#nextTurn());
    this.#bytes += bytes;
  }

  #nextTurn(): void {
    this.#bytes = 0;
    while (this.#bytes < BYTES_PER_TURN && this.#waiting.length > 0) {
      const { bytes, resolve } = this.#waiting.shift()!;
      this.#start(bytes);
      resolve();
    }
  }
}

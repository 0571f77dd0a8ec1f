/**
 * The height of the stored chain, in memory that threads share. Persistence hides it before a write that may move the
 * tip, and shows it afterwards. A reader therefore gets exactly what SQL would return, or nothing. A message could not
 * promise that: it would race with the database's own answers.
 */
export class SharedTip {
  /** The height plus one, so that new memory means hidden. */
  readonly #cell: BigUint64Array;

  /** @param memory from `createMemory`. Without it, no other thread sees this tip. */
  constructor(memory: SharedArrayBuffer = SharedTip.createMemory()) {
    this.#cell = new BigUint64Array(memory);
  }

  static createMemory(): SharedArrayBuffer {
    return new SharedArrayBuffer(BigUint64Array.BYTES_PER_ELEMENT);
  }

  /** Null if only the database knows. */
  get height(): bigint | null {
    const value = Atomics.load(this.#cell, 0);
    return value === 0n ? null : value - 1n;
  }

  hide(): void {
    Atomics.store(this.#cell, 0, 0n);
  }

  show(height: bigint): void {
    Atomics.store(this.#cell, 0, height + 1n);
  }
}

import { CodedError } from '#runtime/errors.ts';

/**
 * The height of the stored chain, in memory that threads share. Persistence hides it before a write that may move the
 * tip, and shows it afterwards. A reader therefore gets exactly what SQL would return, or nothing. A message could not
 * promise that: it would race with the database's own answers.
 */
export class SharedTip {
  /** The height plus one, so that new memory means hidden. Then 1 for `isPending`. */
  readonly #cell: BigUint64Array;

  /** @param memory from `createMemory`. Without it, no other thread sees this tip. */
  constructor(memory: SharedArrayBuffer = SharedTip.createMemory()) {
    this.#cell = new BigUint64Array(memory);
  }

  static createMemory(): SharedArrayBuffer {
    return new SharedArrayBuffer(2 * BigUint64Array.BYTES_PER_ELEMENT);
  }

  /** Null if only the database knows. */
  get height(): bigint | null {
    const value = Atomics.load(this.#cell, 0);
    return value === 0n ? null : value - 1n;
  }

  /** True while a new node waits for a snapshot, and its database holds no chain. An empty result is then no answer. */
  get isPending(): boolean {
    return Atomics.load(this.#cell, 1) === 1n;
  }

  setPending(isPending: boolean): void {
    Atomics.store(this.#cell, 1, isPending ? 1n : 0n);
  }

  hide(): void {
    Atomics.store(this.#cell, 0, 0n);
  }

  show(height: bigint): void {
    Atomics.store(this.#cell, 0, height + 1n);
  }
}

/** The answer to a read while `isPending`. */
export function chainPending(): CodedError {
  return new CodedError('CHAIN_MISSING', 'This new node has not stored a state yet. Retry when it has synced.');
}

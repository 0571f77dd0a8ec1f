import { LARGEST_STATE_BYTES } from '#chain/encoding/sizes.ts';

/** Tables double when they grow, and a checkpoint of the balances is sorted in memory. */
const BYTES_PER_STATE_BYTE = 2;

/** Makes the supervisor's memory limits follow the size of the state, which `max_state_bytes` bounds. */
export class MemoryReserve {
  readonly #reserve: (bytes: number) => void;
  /** WebAssembly memory never shrinks. */
  #peakBytes = 0;
  #restores = 0;

  /** The stored state may have any size until `follow` is first called. */
  constructor(reserve: (bytes: number) => void) {
    this.#reserve = reserve;
    reserve(BYTES_PER_STATE_BYTE * LARGEST_STATE_BYTES);
  }

  follow(stateBytes: number): void {
    this.#peakBytes = Math.max(this.#peakBytes, stateBytes);
    this.#reserve(BYTES_PER_STATE_BYTE * (this.#peakBytes + (this.#restores > 0 ? LARGEST_STATE_BYTES : 0)));
  }

  /** The size of a snapshot's state is known only after it is loaded, beside the old state. */
  async whileRestoring(restore: () => Promise<void>, currentBytes: () => number): Promise<void> {
    const before = currentBytes();
    this.#restores++;
    this.follow(before);
    try {
      await restore();
    } finally {
      this.#restores--;
      this.follow(before + currentBytes());
    }
  }
}

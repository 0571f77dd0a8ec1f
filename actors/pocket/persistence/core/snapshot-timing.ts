/** A node that commits older blocks may be catching up. */
const FRESH_MS = 10_000;
/** It is if it has gained this much on the chain in one interval. A wrong clock makes all blocks equally old. */
const GAIN_MS = 10_000;

/** Decides when snapshots are due. A node that catches up postpones them, because the next would replace each one. */
export class SnapshotTiming {
  readonly #interval: bigint;
  /** The age of the block at which the previous snapshot was due, or of the first block. */
  #previousAgeMs: number | undefined;
  #postponed: bigint | null = null;

  /** @param interval blocks between snapshots. 0 disables them */
  constructor(interval: number) {
    this.#interval = BigInt(interval);
  }

  get isPostponing(): boolean {
    return this.#postponed !== null;
  }

  /**
   * Reports a new tip. Snapshots are taken one block below it, because the child carries the QC that all nodes share.
   * @returns the height of the snapshot to create now
   */
  committed(tip: bigint, ageMs: number): bigint | null {
    this.#previousAgeMs ??= ageMs;
    if (this.#interval > 0n && (tip - 1n) % this.#interval === 0n) {
      const isGaining = this.#previousAgeMs - ageMs > GAIN_MS;
      this.#previousAgeMs = ageMs;
      this.#postponed = tip - 1n;
      if (!isGaining) return this.takePostponed();
    }
    return ageMs < FRESH_MS ? this.takePostponed() : null;
  }

  /** Call it also when blocks have stopped, as at the tip of a halted chain. */
  takePostponed(): bigint | null {
    const height = this.#postponed;
    this.#postponed = null;
    return height;
  }
}

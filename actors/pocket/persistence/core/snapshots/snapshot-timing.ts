/** Decides when snapshots are due. A node that catches up postpones them, because the next would replace each one. */
export class SnapshotTiming {
  readonly #interval: bigint;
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
  committed(tip: bigint, isCatchingUp: boolean): bigint | null {
    if (this.#interval > 0n && (tip - 1n) % this.#interval === 0n) this.#postponed = tip - 1n;
    return isCatchingUp ? null : this.takePostponed();
  }

  /** Call it also when blocks have stopped, as at the tip of a halted chain. */
  takePostponed(): bigint | null {
    const height = this.#postponed;
    this.#postponed = null;
    return height;
  }
}

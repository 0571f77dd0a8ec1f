/** Assumed until two blocks have been seen. */
const FIRST_INTERVAL_MS = 250;
/** A single interval says little, because a few blocks may follow their parents at once. */
const MEASURED_BLOCKS = 8;

/** The mean time between the latest blocks. */
export class BlockPace {
  readonly #seen: { readonly height: bigint; readonly atMs: number }[] = [];

  /** Records a new height, and returns the mean. */
  measure(height: bigint, nowMs: number): number {
    this.#seen.push({ height, atMs: nowMs });
    if (this.#seen.length > MEASURED_BLOCKS + 1) this.#seen.shift();
    const first = this.#seen[0]!;
    return height > first.height ? (nowMs - first.atMs) / Number(height - first.height) : FIRST_INTERVAL_MS;
  }
}

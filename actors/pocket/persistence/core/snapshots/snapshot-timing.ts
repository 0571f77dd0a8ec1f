import { type AgeTrend, isGaining, newAgeTrend, trackAge } from '../../../chain/sync/age-trend.ts';

/** A node that commits older blocks may be catching up. */
const FRESH_MS = 10_000;

/** Decides when snapshots are due. A node that catches up postpones them, because the next would replace each one. */
export class SnapshotTiming {
  readonly #interval: bigint;
  #trend: AgeTrend | undefined;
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
   * @param nowMs monotonic
   * @returns the height of the snapshot to create now
   */
  committed(tip: bigint, ageMs: number, nowMs: number): bigint | null {
    this.#trend ??= newAgeTrend(ageMs);
    trackAge(this.#trend, { ageMs, isOld: ageMs >= FRESH_MS }, nowMs);
    if (this.#interval > 0n && (tip - 1n) % this.#interval === 0n) this.#postponed = tip - 1n;
    return isGaining(this.#trend, nowMs) ? null : this.takePostponed();
  }

  /** Call it also when blocks have stopped, as at the tip of a halted chain. */
  takePostponed(): bigint | null {
    const height = this.#postponed;
    this.#postponed = null;
    return height;
  }
}

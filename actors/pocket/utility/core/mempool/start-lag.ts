import { type AgeTrend, isGaining, JITTER_MS, newAgeTrend, trackAge } from '../../../chain/sync/age-trend.ts';

/** A tip is old after this long, or after three intervals of empty blocks if that is longer. */
const MIN_OLD_MS = 10_000;
const OLD_BLOCKS = 3;
/** The time for a sync to show. */
const WATCH_MS = 30_000;
/** With a wrong clock and irregular blocks, a node might never seem to have caught up. */
const MAX_LAG_MS = 600_000;

/**
 * Tells whether a node has yet to catch up after starting on an old block, as after a rollback or a long stop. Its
 * journal then holds transactions that its peers have long since committed or seen expire.
 */
export class StartLag {
  readonly #oldMs: number;
  #hasCaughtUp = false;
  #watched: { readonly trend: AgeTrend; readonly startMs: number; sinceMs: number } | null = null;

  constructor(emptyBlockIntervalMs: number) {
    this.#oldMs = Math.max(MIN_OLD_MS, OLD_BLOCKS * emptyBlockIntervalMs);
  }

  get isBehind(): boolean {
    return this.#watched !== null && !this.#hasCaughtUp;
  }

  /**
   * Call for the tip at the start, and for each later one.
   * @param ageMs by this machine's clock. If that is wrong, the age stays high but stops falling
   * @param nowMs monotonic
   */
  onTip(ageMs: number, nowMs: number): void {
    this.#watched ??= { trend: newAgeTrend(ageMs), startMs: nowMs, sinceMs: nowMs };
    const { trend, startMs } = this.#watched;
    // It has waited for blocks, so its sync may only begin now.
    if (ageMs > trend.peakAgeMs + JITTER_MS) this.#watched.sinceMs = nowMs;
    const isOld = ageMs >= this.#oldMs;
    trackAge(trend, { ageMs, isOld }, nowMs);
    const isSteady = nowMs - this.#watched.sinceMs >= WATCH_MS && !isGaining(trend, nowMs);
    this.#hasCaughtUp ||= !isOld || isSteady || nowMs - startMs >= MAX_LAG_MS;
  }
}

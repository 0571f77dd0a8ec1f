/**
 * Tells from the ages of committed blocks whether a node is catching up. An old tip alone does not show that, because
 * the chain may have halted or the local clock may be ahead. Only during a sync do old blocks arrive faster than they
 * were made.
 */

/** The delays of live blocks differ by less than this. */
export const JITTER_MS = 5_000;
/** A slow sync gains little. Jitter cannot keep doing so, because each gain counts from the last. */
export const FURTHER_GAIN_MS = 250;
/** The longest pause between the blocks of a peer that syncs. */
export const SYNC_PAUSE_MS = 15_000;

export interface AgeTrend {
  /** The greatest age of a new tip since the chain last gained on the clock. */
  peakAgeMs: number;
  /** Until when that gain counts. 0 unless the latest block was part of a sync. */
  gainsUntilMs: number;
}

export function newAgeTrend(ageMs: number): AgeTrend {
  return { peakAgeMs: ageMs, gainsUntilMs: 0 };
}

/** Call it after each commit. A tip that is not old ends a sync. @param nowMs monotonic */
export function trackAge(trend: AgeTrend, { ageMs, isOld }: { ageMs: number; isOld: boolean }, nowMs: number): void {
  const wasGaining = isGaining(trend, nowMs);
  const hasGained = ageMs <= trend.peakAgeMs - (wasGaining ? FURTHER_GAIN_MS : JITTER_MS);
  if (hasGained || (ageMs > trend.peakAgeMs && !wasGaining)) trend.peakAgeMs = ageMs;
  if (isOld && hasGained) trend.gainsUntilMs = nowMs + SYNC_PAUSE_MS;
  else if (!isOld || !wasGaining) trend.gainsUntilMs = 0;
}

export function isGaining({ gainsUntilMs }: AgeTrend, nowMs: number): boolean {
  return nowMs < gainsUntilMs;
}

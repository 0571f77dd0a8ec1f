import { type State, wallClockMs } from '../state.ts';

/**
 * Rule C11. Peers do not report that they are syncing, so a node that has all their blocks may still be far behind. An
 * old tip alone does not show that, because the chain may have halted or the local clock may be ahead. Only during a
 * sync do old blocks arrive faster than they were made.
 */

/** A tip is old once its successor is overdue by this much. */
const OVERDUE_MS = 15_000;
/** The delays of live blocks differ by less than this. */
const GAIN_MS = 5_000;
/** A slow sync gains little. Jitter cannot keep doing so, because each gain counts from the last. */
const FURTHER_GAIN_MS = 250;
/** The longest pause between the blocks of a peer that syncs. */
const PAUSE_MS = 15_000;

/** Runs after each commit. */
export function trackTipAge(s: State) {
  const ageMs = tipAgeMs(s);
  const hasGained = ageMs <= s.peakTipAgeMs - (isTrailing(s) ? FURTHER_GAIN_MS : GAIN_MS);
  if (hasGained || (ageMs > s.peakTipAgeMs && !isTrailing(s))) s.peakTipAgeMs = ageMs;
  if (!isTipOld(s)) s.trailsUntilMs = 0;
  else if (hasGained) s.trailsUntilMs = s.nowMs + PAUSE_MS;
}

/** True while the node receives history, whatever height its peers report. */
export function isTrailing(s: State): boolean {
  return s.nowMs < s.trailsUntilMs;
}

/** True if the chain should have begun. Peers without a block may be downloading a snapshot. */
export function lacksFirstBlock(s: State): boolean {
  return s.tip.height === 0n && isTipOld(s);
}

function isTipOld(s: State): boolean {
  return !s.manual && tipAgeMs(s) > s.settings.emptyBlockIntervalMs + OVERDUE_MS;
}

function tipAgeMs(s: State): number {
  return wallClockMs(s) - Number(s.tip.timestamp_ms);
}

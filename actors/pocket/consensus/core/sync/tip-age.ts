import { isGaining, SYNC_PAUSE_MS, trackAge } from '#chain/sync/age-trend.ts';
import { type State, wallClockMs } from '../state.ts';

/** Rule C11. Peers do not report that they are syncing, so a node that has all their blocks may still be far behind. */

/** A tip is old once its successor is overdue by this much. */
const OVERDUE_MS = 15_000;

/** Runs after each commit. */
export function trackTipAge(s: State) {
  trackAge(s.ageTrend, { ageMs: tipAgeMs(s), isOld: isTipOld(s) }, s.nowMs);
}

/** True while the node receives history, whatever height its peers report. */
export function isTrailing(s: State): boolean {
  return isGaining(s.ageTrend, s.nowMs);
}

/** The age of the tip if a sync has stopped at an old block, as it does behind a stuck peer. Otherwise 0. */
export function stuckTipAgeMs(s: State): number {
  const hasStopped = s.ageTrend.gainsUntilMs > 0 && s.nowMs - s.sync.enteredMs > SYNC_PAUSE_MS / 2;
  return hasStopped && !isTrailing(s) ? tipAgeMs(s) : 0;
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

import { MESSAGE_PROPOSE, STEP_NEWROUND } from '#chain/consensus/consensus.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { isLeader, positionOf, type State } from '../state.ts';
import { proposalDueMs, proposalTimeMs } from './schedule.ts';

/**
 * Who receives a NEWROUND. It carries a whole certificate, so broadcasting it makes the traffic of a block grow with
 * the cube of the number of validators. In round 0 only the leader needs it. The others learn of the view from the
 * leader's own NEWROUND, which also replaces a lost DECIDE, or from the repetition if the block is overdue.
 */

/** True if replicas send the first copy of this view's NEWROUND to the leader alone. */
export function isLeaderOnlyView(s: State): boolean {
  // Sortition elects the leader from these messages, and manual mode starts a view after f + 1 of them.
  return s.view.round === 0 && s.settings.election === 'round_robin' && !s.manual;
}

/**
 * Rule V13. From protocol version 4, a network that is waiting for its next block sends no NEWROUND. A validator sends
 * one only if the block is overdue, the leader has sent its own, or it has a decision to announce. Earlier leaders need
 * a quorum.
 */
export function isNewRoundOmitted(s: State): boolean {
  if (!isQuietView(s) || s.lastDecide.kind === 'owed') return false;
  const { proposals, leader } = s.view;
  if (proposals.size > 0) return true;
  return !isOverdue(s) && (isLeader(s) || !s.rounds.has(toHex(leader.address)));
}

/** If the next block is due at once, it may be large and slow, and the leader's NEWROUND shows that it is alive. */
function isQuietView(s: State): boolean {
  const { isInStep, enteredMs } = s.view;
  const isEarly = enteredMs < proposalTimeMs(s, s.settings.blockIntervalMs);
  return s.tip.missedBlocks !== undefined && isLeaderOnlyView(s) && isInStep && isEarly;
}

/** True once the next block is `resend_ms` late. */
export function isOverdue(s: State): boolean {
  return s.nowMs >= proposalDueMs(s) + s.settings.resendMs;
}

/** Rule V14. True if this signed proposal is a NEWROUND that only the leader gets. */
export function isForLeaderOnly(s: State, step: number): boolean {
  if (step !== STEP_NEWROUND || (isQuietView(s) && isOverdue(s))) return false;
  return isLeaderOnlyView(s) && !isLeader(s) && s.lastDecide.kind !== 'owed';
}

/** The NEWROUND to broadcast again after `resend_ms` without progress, if any. */
export function newRoundToRepeat(s: State) {
  // After a proposal the timer is running, and the others will hear of this validator in round 1 at the latest.
  if (s.decided || (isLeaderOnlyView(s) && s.view.proposals.size > 0)) return null;
  return s.view.ownMessages.get(positionOf({ type: MESSAGE_PROPOSE, step: STEP_NEWROUND }));
}

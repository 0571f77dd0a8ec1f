import { MESSAGE_PROPOSE, STEP_NEWROUND } from '../../../chain/consensus/consensus.ts';
import { positionOf, type State } from '../state.ts';

/**
 * Who receives a NEWROUND. It carries a whole certificate, so broadcasting it makes the traffic of a block grow with the
 * cube of the number of validators. In round 0 only the leader needs it. The others learn of the view from the leader's
 * own NEWROUND, which also replaces a lost DECIDE, or from the repetition if the block is overdue.
 */

/** True if replicas send the first copy of this view's NEWROUND to the leader alone. */
export function isLeaderOnlyView(s: State): boolean {
  // Sortition elects the leader from these messages, and manual mode starts a view after f + 1 of them.
  return s.view.round === 0 && s.settings.election === 'round_robin' && !s.manual;
}

/** True if this signed proposal is a NEWROUND that only the leader gets. */
export function isForLeaderOnly(s: State, step: number): boolean {
  return step === STEP_NEWROUND && isLeaderOnlyView(s) && !s.view.leads && !s.owesDecide;
}

/** The NEWROUND to broadcast again after `resend_ms` without progress, if any. */
export function newRoundToRepeat(s: State) {
  // After a proposal the timer is running, and the others will hear of this validator in round 1 at the latest.
  if (s.decided || (isLeaderOnlyView(s) && s.view.proposals.size > 0)) return null;
  return s.view.said.get(positionOf({ type: MESSAGE_PROPOSE, step: STEP_NEWROUND }));
}

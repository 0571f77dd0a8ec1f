import { STEP_COMMIT, STEP_PREPARE } from '../../../chain/consensus/consensus.ts';
import type { VerifiedQc } from '../rules.ts';
import type { State } from '../state.ts';

/** Rule V16. The step that a QC of this height justifies. From protocol version 6, round 0 skips PRECOMMIT. */
export function stepAfter({ tip }: Pick<State, 'tip'>, { round, step }: { round: number; step: number }): number {
  return tip.hasTwoPhases && round === 0 && step === STEP_PREPARE ? STEP_COMMIT : step + 1;
}

/**
 * Rule V17. Keeps a prepareQC of this height that is also a lock, for the rounds that this validator leads. No quorum
 * had to store it, so the NEWROUND messages of such a round can all lack it.
 */
export function rememberLock(s: State, certified: VerifiedQc) {
  const { qc } = certified;
  if (qc.step === STEP_PREPARE && stepAfter(s, qc) === STEP_COMMIT) s.reportedLock ??= certified;
}

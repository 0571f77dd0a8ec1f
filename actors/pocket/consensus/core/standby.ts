import type { NodeReport, SafetyRecord } from '#actors/pocket/signer/protocol.ts';
import { STEP_NEWROUND } from '#chain/consensus/consensus.ts';
import { CodedError } from '#runtime/errors.ts';
import type { VerifiedQc } from './rules.ts';
import { cancelRequests, cancelTimer, isInValidatorSet, isLeader, type State } from './state.ts';
import { isSilent } from './sync/peers.ts';
import { isFarFromTip } from './sync/sync.ts';
import { verifyCertificate } from './voting/certificates.ts';
import { enterView } from './voting/pacemaker.ts';
import { isBeforeGenesis } from './voting/schedule.ts';

/**
 * Rule R3. A validator's nodes share one remote signer, which serves one of them. The others are standbys: they follow
 * the chain as full nodes do, and buffer the messages of the rounds, so that they can join one at any time.
 */

/** Another node signs from now on. */
export function standBy(s: State) {
  setStandby(s, true);
  s.draft = null;
  cancelRequests(s, 'sign', 'prove', 'propose');
  cancelTimer(s, 'view');
  cancelTimer(s, 'propose');
}

/** This node signs from now on. @param record what the key has signed, through any node */
export function takeOver(s: State, record: SafetyRecord) {
  const isUnaffected = s.isValidator && record.height < s.height;
  setStandby(s, false);
  if (s.isValidator && !s.decided && !isUnaffected) resumeFromRecord(s, record);
}

function setStandby(s: State, isStandby: boolean) {
  s.isStandby = isStandby;
  s.isValidator = !isStandby && isInValidatorSet(s);
  // Only a standby syncs from a peer with its own key, so the peer table is rebuilt.
  s.sync.set = null;
}

/** Rule R2. Enters the first round of this height in which the signer's record allows new messages, with its lock. */
export function resumeFromRecord(s: State, record: SafetyRecord) {
  let { round } = s.view;
  if (record.height === s.height) {
    s.prepareQc = newerOf(s.prepareQc, restoreQc(s, record.prepareQc));
    s.lockedQc = newerOf(s.lockedQc, restoreQc(s, record.lockedQc));
    // The other messages of that round are lost, and the signer would refuse to contradict them: skip the round.
    round = Math.max(round, record.step > STEP_NEWROUND ? record.round + 1 : record.round);
  }
  enterView(s, round, 'height');
  if (s.manual || s.catchup) s.view.phase = 'idle';
}

function newerOf(held: VerifiedQc | null, recorded: VerifiedQc | null): VerifiedQc | null {
  return held && (!recorded || held.qc.round > recorded.qc.round) ? held : recorded;
}

/** Verifies a certificate from the signer's record. An invalid one is fatal, because a lock must never be dropped. */
function restoreQc(s: State, bytes: Uint8Array | null): VerifiedQc | null {
  if (!bytes) return null;
  const certified = verifyCertificate(s, bytes);
  if (certified && certified.qc.height === s.height) return certified;
  throw new CodedError(
    'CONSENSUS_LOCK_INVALID',
    "The signer's record contains a certificate that this network's validators did not sign. Check that the key, the record and the genesis file belong to the same network.",
    { height: s.height },
  );
}

/** The part of a node's report to its signer that the core knows. */
export function describeProgress(s: State): Omit<NodeReport, 'hasQuorum' | 'wantsHandover'> {
  return {
    height: s.height,
    isSyncing: isFarFromTip(s),
    isStalled: isInValidatorSet(s) && !s.manual && !isBeforeGenesis(s) && isSilent(s),
    isLeader: isLeader(s),
    wasActive: !s.isStandby,
  };
}

import { countNodes, type NodeReport, type Role, type SafetyRecord } from '#actors/pocket/signer/protocol.ts';
import { STEP_COMMIT, STEP_NEWROUND } from '#chain/consensus/consensus.ts';
import { CodedError } from '#runtime/errors.ts';
import { addBlock, ensureExecuted } from './commit/blocks.ts';
import { decide } from './commit/decide.ts';
import { compareRecord } from './compare-record.ts';
import type { VerifiedQc } from './rules.ts';
import { cancelRequests, cancelTimer, getKnownBlock, isInValidatorSet, isLeader, type State } from './state.ts';
import { isSilent } from './sync/peers.ts';
import { isFarFromTip } from './sync/sync.ts';
import { verifyCertificate } from './voting/certificates.ts';
import { findMissing } from './voting/leader-tables.ts';
import { enterView, roundTimeMs } from './voting/pacemaker.ts';
import { isBeforeGenesis } from './voting/schedule.ts';

/**
 * Rule R3. A validator's nodes share one remote signer, which serves one of them. The others are standbys: they follow
 * the chain as full nodes do, and buffer the messages of the rounds, so that they can join one at any time.
 */

/** A validator that keeps up misses one or two blocks in a row at most. */
const UNHEARD_BLOCKS = 4;
/** A block is counted as missed when the header after the next has no late vote for it either. */
const COUNTING_BLOCKS = 2;

/** The rounds that a new active node may need: one that it skips, one without a leader, and a good one. */
const GRACE_ROUNDS = [0, 1, 2];

/** Another node signs from now on. */
export function standBy(s: State) {
  setStandby(s, true);
  // Rounds grow during a stall. After a fixed time, the lease would come back before the successor had its chance.
  s.graceUntilMs = GRACE_ROUNDS.reduce((atMs, at) => atMs + roundTimeMs(s, s.view.round + at), s.nowMs);
  s.draft = null;
  cancelRequests(s, 'sign', 'prove', 'propose');
  cancelTimer(s, 'view');
  cancelTimer(s, 'propose');
}

/** This node signs from now on. @param record what the key has signed, through any node */
export function takeOver(s: State, record: SafetyRecord) {
  // After a restart of the signer, the round goes on unless another node has signed in it.
  const isUnaffected = s.isValidator && compareRecord(s, record) !== 'ahead';
  if (s.isStandby) s.activeFrom = s.height;
  setStandby(s, false);
  if (!s.isValidator || s.decided || isUnaffected) return;
  resumeFromRecord(s, record);
  keepProposedBlocks(s);
}

/**
 * A block of an earlier round may have to be proposed again. The nodes that voted for it may all be standbys by now,
 * and nobody asks those for a block.
 */
function keepProposedBlocks(s: State) {
  for (const messages of s.buffer.values()) {
    for (const { height, block, blockHash } of messages.values())
      if (height === s.height && block && blockHash) addBlock(s, block, blockHash, false);
  }
  // The leader may lack the block of the QC that this node reports, and only an executed block is served.
  const prepared = s.prepareQc && getKnownBlock(s, s.prepareQc.qc.blockHash);
  if (prepared) ensureExecuted(s, prepared);
}

/** The block is then fetched from the validators that voted for it. */
export function onMissedDecision(s: State, commitQc: Uint8Array) {
  const certified = verifyCertificate(s, commitQc);
  if (certified?.qc.height === s.height && certified.qc.step === STEP_COMMIT) decide(s, certified);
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

/**
 * The input that a response of the signer calls for. A new term means that another node may have signed, even if this
 * one has not noticed that it lost the lease.
 * @param knownTerm the term whose record the core has
 */
export function findRoleChange(isStandby: boolean, knownTerm: number, role: Role): 'takeOver' | 'standBy' | null {
  if (role.term === 0) return isStandby ? null : 'standBy';
  return isStandby || (role.term !== knownTerm && countNodes(role) > 1) ? 'takeOver' : null;
}

/** The report of a node whose core is about to start at this height. */
export function describeStart(height: bigint): NodeReport {
  const unknown = { isSyncing: false, isStalled: false, isLeader: false, wasActive: false, hasQuorum: false };
  return { height, ...unknown, wantsHandover: false };
}

/** True if the chain goes on without the votes of this active node, which may keep up with it all the same. */
function isUnheard(s: State): boolean {
  const isOwnFault = s.isValidator && s.height - s.activeFrom > UNHEARD_BLOCKS + COUNTING_BLOCKS;
  return isOwnFault && findMissing(s.tip, UNHEARD_BLOCKS).has(s.selfHex);
}

/** The part of a node's report to its signer that the core knows. @param isLinked its peers are a quorum */
export function describeProgress(s: State, isLinked: boolean): Omit<NodeReport, 'wantsHandover'> {
  const isBlockExpected = isInValidatorSet(s) && !s.manual && !isBeforeGenesis(s);
  return {
    height: s.height,
    hasQuorum: isLinked && !isUnheard(s),
    isSyncing: isFarFromTip(s),
    isStalled: isBlockExpected && isSilent(s) && s.nowMs >= s.graceUntilMs,
    isLeader: isLeader(s),
    wasActive: !s.isStandby,
  };
}

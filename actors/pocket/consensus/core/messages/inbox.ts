import {
  type ConsensusMessage,
  MESSAGE_PROPOSE,
  MESSAGE_VOTE,
  STEP_DECIDE,
  STEP_NEWROUND,
  STEP_PREPARE,
} from '#chain/consensus/consensus.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { addBlock } from '../commit/blocks.ts';
import { drop, emit, getKnownBlock, isViewOpen, positionOf, report, type State } from '../state.ts';
import { onLaterCertificate, startCatchup } from '../sync/catchup.ts';
import { keepLiveBlock } from '../sync/live-blocks.ts';
import { suspectAhead } from '../sync/peers.ts';
import { isRoundJustified, verifyJustifyQc } from '../voting/certificates.ts';
import { applyProof, canLeadLater } from '../voting/election.ts';
import { detectDoubleSign } from '../voting/evidence.ts';
import { isCommitVote, isUsefulCommitVote, recordCommitVote, wouldPreemptVote } from '../voting/late-votes.ts';
import { receiveNewRound } from '../voting/leader.ts';
import { enterView, recordRound } from '../voting/pacemaker.ts';
import { rememberLock } from '../voting/phases.ts';
import { receiveDecide, receiveProposal } from '../voting/replica.ts';
import { countEarlyVotes, receiveVote } from '../voting/tally.ts';
import { forwardMessage, hasUnsignedParts, isWantedNewRound } from './forwarding.ts';
import type { ReceivedMessage } from './forwarding-state.ts';

/** The most messages with certificates or proofs that are verified per validator, per tick or view. */
const MAX_VERIFICATIONS = 8;

/** Handles a message from another validator. Future messages are buffered. Old ones are dropped and counted. */
export function receive(s: State, message: ReceivedMessage) {
  const sender = toHex(message.address);
  if (sender === s.selfHex) return receiveOwn(s, message);
  detectDoubleSign(s, message);
  recordCommitVote(s, message);
  if (!mayVerify(s, sender, message)) return drop(s, s.forgers.has(sender) ? 'forger' : 'too_many_proofs');
  // This follows the rate limit: a dropped message must not mark another peer's copy of it as already seen.
  if (!forwardMessage(s, message)) return;
  if (message.height < s.height) return receiveLate(s, message);
  if (message.height > s.height) return receiveAhead(s, sender, message);
  recordRound(s, sender, message.round);
  if (s.isStandby) return receiveAsStandby(s, sender, message);
  if (isDecide(message)) return receiveDecide(s, message);
  if (message.round < s.view.round) return drop(s, 'old_round');
  followCertificate(s, message);
  if (message.round === s.view.round && isViewOpen(s)) return dispatchMessage(s, message);
  keepLiveBlock(s, message);
  bufferMessage(s, sender, message);
}

/** Rule R3. A standby gets the decided block pushed. Acting on a DECIDE would make it fetch another copy. */
function receiveAsStandby(s: State, sender: string, message: ReceivedMessage) {
  const { block, blockHash } = message;
  // With sortition no proposal is buffered, but its block may be needed after a takeover.
  if (s.settings.election === 'sortition' && block && blockHash) addBlock(s, block, blockHash, false);
  bufferMessage(s, sender, message);
}

/**
 * Rule P6. Limits the verification work that one sender can cause. Certificates and proofs cost more to verify than to
 * forge, and a valid certificate has any number of variants. An honest validator sends only a few per view.
 */
function mayVerify(s: State, sender: string, { justify, proof, timeout, via }: ReceivedMessage): boolean {
  if (!justify && !proof && !timeout) return true;
  if (s.forgers.has(sender) || (via && s.forgers.has(toHex(via)))) return false;
  // A forwarding peer has its own budget, so that it cannot use up the author's.
  const budgetKey = via ? `${sender} ${toHex(via)}` : sender;
  const verifications = (s.verificationsBySender.get(budgetKey) ?? 0) + 1;
  s.verificationsBySender.set(budgetKey, verifications);
  return verifications <= MAX_VERIFICATIONS;
}

/** A message signed with this node's key is either a replay or proof that another process has the key. */
function receiveOwn(s: State, { type, height, round, step, signature }: ConsensusMessage) {
  drop(s, 'own_key');
  const own = height === s.height && round === s.view.round ? s.view.ownMessages.get(positionOf({ type, step })) : null;
  if (own && !equalBytes(own.signature, signature)) report(s, { kind: 'ownKey', height, round, step });
}

/** True for a message that would be dropped anyway, so that its signature need not be verified. */
export function isStale(s: State, message: ConsensusMessage): boolean {
  if (message.height < s.height && isUsefulCommitVote(s, message)) return false;
  if (message.height < s.height) return findOwnDecide(s, message.height) === null;
  return (
    message.height === s.height && message.round < s.view.round && !isDecide(message) && !isWantedNewRound(s, message)
  );
}

/**
 * Rule P8. True for a NEWROUND that is already counted and that no peer wants. It only shows that its author is
 * running.
 */
export function isCountedNewRound(s: State, { step, height, round, address, signature }: ConsensusMessage): boolean {
  if (step !== STEP_NEWROUND || height !== s.height || round !== s.view.round) return false;
  const author = toHex(address);
  // The signature does not cover the VRF proof, so the first copy may have lacked it.
  if (s.forwarding.wanted.has(author) || (s.settings.election === 'sortition' && !s.view.drawn.has(author)))
    return false;
  return s.view.newRounds.some((one) => equalBytes(one.address, address) && equalBytes(one.signature, signature));
}

/** Dispatches a message of the current view, whether it is a peer's or this validator's own. */
export function dispatchMessage(s: State, message: ReceivedMessage) {
  applyProof(s, message);
  if (message.type === MESSAGE_VOTE) receiveVote(s, message);
  else if (message.step === STEP_NEWROUND) receiveNewRound(s, message);
  else if (isDecide(message)) receiveDecide(s, message);
  else {
    receiveProposal(s, message);
    countEarlyVotes(s);
  }
}

function isDecide({ type, step }: ConsensusMessage): boolean {
  return type === MESSAGE_PROPOSE && step === STEP_DECIDE;
}

/** Rule V14. Resends the last DECIDE to a validator that is still at the previous height. */
function receiveLate(s: State, message: ReceivedMessage) {
  const { reminded } = s;
  if (isCommitVote(message)) return;
  const sender = toHex(message.address);
  const decide = findOwnDecide(s, message.height);
  // Only a directly connected sender gets a reply. Otherwise replayed old messages could flood all peers.
  if (decide && !message.via && !reminded.has(sender)) {
    // At most once per tick, because the reply can be a hundred times larger than the message.
    reminded.add(sender);
    emit(s, { kind: 'send', to: [message.address], message: decide });
  }
  drop(s, 'old_height');
}

function findOwnDecide({ lastDecide }: State, height: bigint): ConsensusMessage | null {
  return lastDecide.kind === 'sent' && lastDecide.message.height === height ? lastDecide.message : null;
}

/** Rule C1. A message of a later height shows that this node is behind only if its certificate is valid. */
function receiveAhead(s: State, sender: string, message: ReceivedMessage) {
  if (message.height === s.height + 1n) bufferMessage(s, sender, message);
  if (s.isStandby || wouldPreemptVote(s, message)) return;
  const certified = verifyJustifyQc(s, message);
  if (certified) {
    onLaterCertificate(s, certified, message.address);
    if (wouldMissNextBlock(s, message)) startCatchup(s, s.height);
    keepLiveBlock(s, message);
  } else if (message.height > s.height + 1n) {
    suspectAhead(s, message.address);
    drop(s, 'ahead_unproven');
  }
}

/**
 * Rule C4. True for a proposal that cannot be buffered, while the decided block is still being fetched. Its block would
 * have to be fetched in turn, and so would every later one if a fetch takes as long as a block.
 */
function wouldMissNextBlock(s: State, message: ReceivedMessage): boolean {
  const isFetching = s.decided !== null && !getKnownBlock(s, s.decided.qc.blockHash);
  return isFetching && message.block !== null && !canLeadLater(s, message);
}

/**
 * Rule P5. Buffers a future message. Only the newest per validator and position is kept, so at most 10 per validator.
 */
function bufferMessage(s: State, sender: string, message: ReceivedMessage) {
  const { height, round, step, type } = message;
  if (type === MESSAGE_PROPOSE && step >= STEP_PREPARE) {
    if (!canLeadLater(s, message)) return drop(s, 'not_leader');
  }
  const messages = s.buffer.get(sender) ?? new Map<number, ReceivedMessage>();
  s.buffer.set(sender, messages);
  const earlier = messages.get(positionOf(message));
  const newer = !earlier || height > earlier.height || (height === earlier.height && round >= earlier.round);
  if (newer) messages.set(positionOf(message), message);
  if (earlier || !newer) drop(s, 'superseded');
}

/** Rules P2 and P3. Jumps to a later round if a QC or a timeout certificate proves that a quorum has entered it. */
function followCertificate(s: State, message: ReceivedMessage) {
  if (!isViewOpen(s) || message.round <= s.view.round) return;
  if (message.timeout && isRoundJustified(s, message)) return enterView(s, message.round, 'jump');
  const certified = verifyJustifyQc(s, message);
  if (certified?.qc.height !== s.height) return;
  rememberLock(s, certified);
  if (certified.qc.round > s.view.round) enterView(s, certified.qc.round, 'jump');
}

/** Rule P5. Processes one buffered message of the current view. Returns false if there is none. */
export function dispatchBuffered(s: State): boolean {
  if (!isViewOpen(s)) return false;
  for (const messages of s.buffer.values()) {
    for (const [position, message] of messages) {
      if (message.height > s.height) continue;
      const current = message.height === s.height && (message.round === s.view.round || isDecide(message));
      if (!current && message.height === s.height && message.round > s.view.round) continue;
      messages.delete(position);
      // The unsigned parts of the message could not be checked while the node was at an earlier height.
      if (!current || (hasUnsignedParts(message) && !forwardMessage(s, message))) continue;
      dispatchMessage(s, message);
      return true;
    }
  }
  return false;
}

import {
  type ConsensusMessage,
  MESSAGE_PROPOSE,
  MESSAGE_VOTE,
  STEP_DECIDE,
  STEP_NEWROUND,
  STEP_PREPARE,
} from '../../chain/consensus/consensus.ts';
import { equalBytes, toHex } from '../../chain/encoding/hex.ts';
import { isCommitVote, noteCommitVote } from './attendance.ts';
import { learn } from './catchup.ts';
import { certifyJustify, isRoundDue } from './certificates.ts';
import { mayLeadLater, takeProof } from './election.ts';
import { watch } from './evidence.ts';
import { receiveNewRound, receiveVote } from './leader.ts';
import { enterView, noteRound } from './pacemaker.ts';
import { isEnlarged, isWantedNewRound, relay } from './relay.ts';
import type { HeardMessage } from './relay-state.ts';
import { receiveDecide, receiveProposal } from './replica.ts';
import { drop, emit, isOpen, placeOf, report, type State } from './state.ts';
import { suspectAhead } from './sync-peers.ts';

/** Messages with certificates that are looked at, of one validator, between two ticks or in one view. */
const MAX_PROOFS = 8;

/** A message of another validator. What is for later waits, what is over is dropped and counted. */
export function receive(s: State, message: HeardMessage) {
  const sender = toHex(message.address);
  if (sender === s.selfHex) return receiveOwn(s, message);
  watch(s, message);
  noteCommitVote(s, message);
  if (!mayProve(s, sender, message)) return drop(s, s.forgers.has(sender) ? 'forger' : 'too_many_proofs');
  // After that: what is not looked at must not make the copy that somebody else brings count as seen.
  if (!relay(s, message)) return;
  if (message.height < s.height) return receiveLate(s, message);
  if (message.height > s.height) return receiveAhead(s, sender, message);
  noteRound(s, sender, message.round);
  if (isDecide(message)) return receiveDecide(s, message);
  if (message.round < s.view.round) return drop(s, 'old_round');
  followCertificate(s, message);
  if (message.round === s.view.round && isOpen(s)) return take(s, message);
  hold(s, sender, message);
}

/**
 * Certificates and proofs cost us more to look at than their sender to make up, and of good ones there are as many
 * variants as one likes. An honest validator shows a handful in a view.
 */
function mayProve(s: State, sender: string, { justify, proof, timeout, via }: HeardMessage): boolean {
  if (!justify && !proof && !timeout) return true;
  if (s.forgers.has(sender) || (via && s.forgers.has(toHex(via)))) return false;
  // Who brings the words of another must not use up what that one may show.
  const shower = via ? `${sender} ${toHex(via)}` : sender;
  const shown = (s.proofs.get(shower) ?? 0) + 1;
  s.proofs.set(shower, shown);
  return shown <= MAX_PROOFS;
}

/** Nobody sends us our own words: another process has our key, or plays back what we said. */
function receiveOwn(s: State, { type, height, round, step, signature }: ConsensusMessage) {
  drop(s, 'own_key');
  const said = height === s.height && round === s.view.round ? s.view.said.get(placeOf({ type, step })) : null;
  if (said && !equalBytes(said.signature, signature)) report(s, { fact: 'ownKey', height, round, step });
}

/** True for what would be dropped anyway: its signature need not be verified. */
export function isStale(s: State, message: ConsensusMessage): boolean {
  if (message.height === s.tip.height && isCommitVote(message)) return false;
  if (message.height < s.height) return message.height !== s.lastDecide?.height;
  return (
    message.height === s.height && message.round < s.view.round && !isDecide(message) && !isWantedNewRound(s, message)
  );
}

/** A message of this view, of others or our own. */
export function take(s: State, message: HeardMessage) {
  takeProof(s, message);
  if (message.type === MESSAGE_VOTE) receiveVote(s, message);
  else if (message.step === STEP_NEWROUND) receiveNewRound(s, message);
  else if (isDecide(message)) receiveDecide(s, message);
  else receiveProposal(s, message);
}

function isDecide({ type, step }: ConsensusMessage): boolean {
  return type === MESSAGE_PROPOSE && step === STEP_DECIDE;
}

/** Someone has not heard the decision of the last height. */
function receiveLate(s: State, message: HeardMessage) {
  const { lastDecide, reminded } = s;
  if (isCommitVote(message)) return;
  const sender = toHex(message.address);
  // Who is not connected learns of it from its peers: an answer through all of ours would be a flood, for old words played back.
  if (lastDecide?.height === message.height && !message.via && !reminded.has(sender)) {
    // Once between two ticks: the answer can be a hundred times as large as the question.
    reminded.add(sender);
    emit(s, { kind: 'send', to: [message.address], message: lastDecide });
  }
  drop(s, 'old_height');
}

function receiveAhead(s: State, sender: string, message: HeardMessage) {
  if (message.height === s.height + 1n) hold(s, sender, message);
  const certified = certifyJustify(s, message);
  if (certified) learn(s, certified, message.address);
  else if (message.height > s.height + 1n) {
    suspectAhead(s, message.address);
    drop(s, 'ahead_unproven');
  }
}

/** Keeps the newest message of each validator and place: 10 places at most. */
function hold(s: State, sender: string, message: HeardMessage) {
  const { height, round, step, type } = message;
  if (type === MESSAGE_PROPOSE && step >= STEP_PREPARE) {
    if (!mayLeadLater(s, message)) return drop(s, 'not_leader');
  }
  const messages = s.buffer.get(sender) ?? new Map<number, HeardMessage>();
  s.buffer.set(sender, messages);
  const earlier = messages.get(placeOf(message));
  const newer = !earlier || height > earlier.height || (height === earlier.height && round >= earlier.round);
  if (newer) messages.set(placeOf(message), message);
  if (earlier || !newer) drop(s, 'superseded');
}

/** A QC of a later round, or a timeout certificate for it, proves that a quorum is there. */
function followCertificate(s: State, message: HeardMessage) {
  if (!isOpen(s) || message.round <= s.view.round) return;
  if (message.timeout && isRoundDue(s, message)) return enterView(s, message.round, 'jump');
  const certified = certifyJustify(s, message);
  if (!certified || certified.qc.height !== s.height || certified.qc.round <= s.view.round) return;
  enterView(s, certified.qc.round, 'jump');
}

/** Takes one waiting message of the current view; false when there is none. */
export function takeWaiting(s: State): boolean {
  if (!isOpen(s)) return false;
  for (const messages of s.buffer.values()) {
    for (const [place, message] of messages) {
      if (message.height > s.height) continue;
      const current = message.height === s.height && (message.round === s.view.round || isDecide(message));
      if (!current && message.height === s.height && message.round > s.view.round) continue;
      messages.delete(place);
      // At an earlier height it could not be told whether it is whole.
      if (!current || (isEnlarged(message) && !relay(s, message))) continue;
      take(s, message);
      return true;
    }
  }
  return false;
}

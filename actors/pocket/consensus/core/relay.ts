import {
  type ConsensusMessage,
  MESSAGE_PROPOSE,
  STEP_NEWROUND,
  STEP_PREPARE,
} from '../../chain/consensus/consensus.ts';
import { equalBytes, toHex } from '../../chain/encoding/hex.ts';
import { admit } from './blocks.ts';
import { expose, isRoundDue } from './certificates.ts';
import { proofFits } from './election.ts';
import type { HeardMessage } from './relay-state.ts';
import { drop, emit, type State } from './state.ts';

/**
 * Not every validator is connected with every other: some can only dial, some have lost a line. What one of them says
 * reaches the others through those who hear it. Each peer tells whose messages it cannot get from their authors
 * (`wanted`), and gets them from whoever has them; where all are connected, nobody wants anything, and this costs nothing.
 *
 * A signature tells the author, whoever brings the message. It does not cover the body of a block, the timeout
 * certificate and the proof of a draw, which prove themselves: they are looked at before a message is passed on, so that a
 * wrong one is the fault of who brought it and not of its author.
 */

/** All that the validators of a large network say in some views. */
const MAX_TAKEN = 8_192;
/** Messages of one author between two ticks or in one view. Its flood must not become ours. */
const MAX_PASSED = 64;

/**
 * True for what need not even be verified: a copy that came by another way, or what its author, who is connected, says
 * itself. What is said again comes after `resend_ms`; copies come sooner.
 */
export function isSpare(s: State, message: HeardMessage, now_ms: number): boolean {
  const { address, signature, via } = message;
  if (!isConcerned(s, message)) return false;
  if (via && s.sync.connected.some((one) => equalBytes(one, address))) return true;
  const taken_ms = s.relay.taken.get(toHex(signature));
  return taken_ms !== undefined && Math.abs(now_ms + s.setBack_ms - taken_ms) < s.settings.resend_ms / 2;
}

/** Passes a message on to those who want it. @returns false if it was altered on its way, and is of no use */
export function relay(s: State, message: HeardMessage): boolean {
  if (!isConcerned(s, message)) return true;
  const { address, via } = message;
  // Who has brought a false one is not looked at again at this height.
  const verdict = isEnlarged(message) && s.forgers.has(toHex(via ?? address)) ? 'altered' : examine(s, message);
  if (verdict === 'altered') {
    if (!via) return true;
    drop(s, 'relay_altered');
    expose(s, via, 'relay_altered');
    return false;
  }
  const { taken } = s.relay;
  const key = toHex(message.signature);
  taken.delete(key);
  taken.set(key, s.now_ms);
  if (taken.size > MAX_TAKEN) taken.delete(taken.keys().next().value!);
  if (verdict === 'whole') passOn(s, message);
  return true;
}

/**
 * True for the latest NEWROUND of an author that a peer misses. It is passed on even if its round is over here: those who are still in
 * it start their clocks only when they have heard of a quorum, and may hear of each other through this node alone.
 */
export function isWantedNewRound(s: State, { address, round, step }: ConsensusMessage): boolean {
  const author = toHex(address);
  return step === STEP_NEWROUND && s.relay.wanted.has(author) && round >= (s.rounds.get(author) ?? 0);
}

/** Has it anything but what its author signed? */
export function isEnlarged({ block, proof }: ConsensusMessage): boolean {
  return block !== null || proof !== null;
}

function isConcerned({ relay: { wanted } }: State, { address, via }: HeardMessage): boolean {
  return via !== undefined || (wanted.size > 0 && wanted.has(toHex(address)));
}

/** unknown: who decides another height cannot tell. */
function examine(s: State, message: HeardMessage): 'whole' | 'altered' | 'unknown' {
  const { height, block, blockHash, proof } = message;
  if (!proof && mustProve(s, message)) return 'altered';
  if (!isEnlarged(message)) return 'whole';
  if (height !== s.height) return 'unknown';
  if (proof && !proofFits(s, message)) return 'altered';
  if (!block || !blockHash) return 'whole';
  const isBlock = block.length <= s.settings.maxBlockBytes && admit(s, block, blockHash, false) !== null;
  return isBlock && isRoundDue(s, message) ? 'whole' : 'altered';
}

/** Where leaders are drawn: without its proof, the author would be no candidate for whoever hears this. */
function mustProve({ settings }: State, { type, step }: ConsensusMessage): boolean {
  return settings.election === 'sortition' && type === MESSAGE_PROPOSE && step <= STEP_PREPARE;
}

function passOn(s: State, message: HeardMessage) {
  const { passed, wanted } = s.relay;
  const author = toHex(message.address);
  if (!wanted.has(author)) return;
  const count = (passed.get(author) ?? 0) + 1;
  passed.set(author, count);
  if (count > MAX_PASSED) return drop(s, 'relay_flood');
  emit(s, { kind: 'relay', message, from: message.via ?? message.address });
}

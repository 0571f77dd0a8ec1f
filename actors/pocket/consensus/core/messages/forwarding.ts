import { type ConsensusMessage, MESSAGE_PROPOSE, STEP_NEWROUND, STEP_PREPARE } from '#chain/consensus/consensus.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { exponentialDelayMs } from '#runtime/util/backoff.ts';
import { addBlock } from '../commit/blocks.ts';
import { drop, emit, type State } from '../state.ts';
import { blameForger, isRoundJustified } from '../voting/certificates.ts';
import { isProofValid } from '../voting/election.ts';
import type { ReceivedMessage } from './forwarding-state.ts';

/**
 * Message forwarding. Validators are not always fully connected: some can only dial out, and links can fail. Each peer
 * announces the authors that it cannot reach directly (`wanted`), and any peer that receives their messages forwards
 * them. In a fully connected network nothing is requested and nothing is forwarded.
 *
 * The signature identifies the author, whichever peer delivers the message. It does not cover the block body, the
 * timeout certificate or the VRF proof, which can be verified on their own. They are checked before a message is
 * forwarded, so an invalid one is blamed on the forwarding peer and not on the author.
 */

/** The most messages forwarded per author, per tick or view. This keeps the node from amplifying a flood. */
const MAX_FORWARDED = 64;
/** The longest pause between forwards of one message: more than a circle takes, and less than a slow repeat. */
const ECHO_MS = 2_500;

/**
 * Rule F3. True for a redundant message that need not be verified: a copy that arrived by another route, or a forwarded
 * message from a directly connected author. A real resend arrives after `resend_ms`, and copies arrive sooner.
 */
export function isRedundant(s: State, message: ReceivedMessage, nowMs: number): boolean {
  const { address, signature, via } = message;
  if (!isConcerned(s, message)) return false;
  if (via && s.sync.connected.some((one) => equalBytes(one, address))) return true;
  const takenMs = s.forwarding.taken.get(toHex(signature));
  return takenMs !== undefined && Math.abs(nowMs + s.setBackMs - takenMs) < s.settings.resendMs / 2;
}

/**
 * Rules F1 and F5. Forwards a message to the peers that want it.
 * @returns false if it was altered in transit and must be dropped
 */
export function forwardMessage(s: State, message: ReceivedMessage): boolean {
  if (!isConcerned(s, message)) return true;
  const { address, via } = message;
  // After one forgery, a peer's blocks and proofs are not verified again at this height.
  const verdict = hasUnsignedParts(message) && s.forgers.has(toHex(via ?? address)) ? 'altered' : examine(s, message);
  if (verdict === 'altered') {
    if (!via) return true;
    drop(s, 'relay_altered');
    blameForger(s, via, 'relay_altered');
    return false;
  }
  s.forwarding.taken.setNewest(toHex(message.signature), s.nowMs);
  if (verdict === 'whole') emitForward(s, message);
  return true;
}

/**
 * True for the latest NEWROUND of an author that a peer cannot reach. It is forwarded even if this node has left that
 * round: validators still in it start their timers only after seeing a quorum, and this node may be their only link.
 */
export function isWantedNewRound(s: State, { address, round, step }: ConsensusMessage): boolean {
  const author = toHex(address);
  return step === STEP_NEWROUND && s.forwarding.wanted.has(author) && round >= (s.rounds.get(author) ?? 0);
}

/** True if the message carries a block body or a VRF proof, which its signature does not cover. */
export function hasUnsignedParts({ block, proof }: ConsensusMessage): boolean {
  return block !== null || proof !== null;
}

function isConcerned({ forwarding: { wanted } }: State, { address, via }: ReceivedMessage): boolean {
  return via !== undefined || (wanted.size > 0 && wanted.has(toHex(address)));
}

/** Rule F5. Checks the unsigned parts of a message. The result is `unknown` for a message of another height. */
function examine(s: State, message: ReceivedMessage): 'whole' | 'altered' | 'unknown' {
  const { height, block, blockHash, proof } = message;
  if (!proof && mustProve(s, message)) return 'altered';
  if (!hasUnsignedParts(message)) return 'whole';
  if (height !== s.height) return 'unknown';
  if (proof && !isProofValid(s, message)) return 'altered';
  if (!block || !blockHash) return 'whole';
  const isBlock = block.length <= s.settings.maxBlockBytes && addBlock(s, block, blockHash, false) !== null;
  return isBlock && isRoundJustified(s, message) ? 'whole' : 'altered';
}

/** With sortition, stripping the proof would remove the author from the receiver's candidates. */
function mustProve({ settings }: State, { type, step }: ConsensusMessage): boolean {
  return settings.election === 'sortition' && type === MESSAGE_PROPOSE && step <= STEP_PREPARE;
}

/** Rule F3. Forwards a wanted message, within the limit of its author. */
function emitForward(s: State, message: ReceivedMessage) {
  const { passed, wanted } = s.forwarding;
  const author = toHex(message.address);
  if (!wanted.has(author) || !takeRepeat(s, message)) return;
  const count = (passed.get(author) ?? 0) + 1;
  passed.set(author, count);
  if (count > MAX_FORWARDED) return drop(s, 'relay_flood');
  emit(s, { kind: 'forward', message, from: message.via ?? message.address });
}

/**
 * Rule F4. Counts a forward, or returns false if it is too soon. The pause doubles each time, because the repeats of
 * many authors would fill a slow link, and a copy could circle between distant forwarders until the height ends.
 */
function takeRepeat({ forwarding: { repeats }, nowMs, settings }: State, { signature }: ConsensusMessage): boolean {
  const key = toHex(signature);
  const { count, atMs } = repeats.get(key) ?? { count: 0, atMs: nowMs };
  if (count > 0 && nowMs - atMs < exponentialDelayMs(count - 1, settings.resendMs / 2, ECHO_MS)) return false;
  repeats.setNewest(key, { count: count + 1, atMs: nowMs });
  return true;
}

import type { SafetyRecord } from '#actors/pocket/signer/protocol.ts';
import { type ConsensusMessage, decodeQc } from '#chain/consensus/consensus.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import type { VerifiedQc } from './rules.ts';
import { findPendingRequest, positionOf, type State } from './state.ts';

/**
 * Rules R2 and S5. Compares the signer's record with the state.
 * - `ahead`: the end of the journal is lost, or another node has signed. The signer would refuse this state's
 *   messages for the rest of the view.
 * - `behind`: the record is an old copy, because a signature is durable in the record before it reaches the journal.
 *   The signer is shown the missing message and stops signing.
 */
export function compareRecord(s: State, record: SafetyRecord): 'ahead' | 'behind' | 'equal' {
  const lastOwn = lastOwnMessage(s);
  const { round } = s.view;
  if (record.height > s.height || (record.height === s.height && record.round > round)) return 'ahead';
  if (record.height < s.height) return lastOwn ? 'behind' : 'equal';
  if (!holds(s.prepareQc, record.prepareQc) || !holds(s.lockedQc, record.lockedQc)) return 'ahead';
  if (record.round < round) return lastOwn ? 'behind' : 'equal';
  // The message was signed but the response was lost. A repeated request returns the same signature.
  const pending = findPendingRequest(s, 'sign')?.request;
  if (pending?.height === record.height && pending.step === record.step) return 'equal';
  const step = lastOwn?.step ?? 0;
  return record.step > step ? 'ahead' : record.step < step ? 'behind' : 'equal';
}

/** The last message of the view that was signed, whether or not it was sent. */
export function lastOwnMessage({ view: { ownMessages, earlyVote } }: State): ConsensusMessage | undefined {
  const sent = [...ownMessages.values()].findLast((message) => message !== null);
  return earlyVote && (!sent || positionOf(sent) < positionOf(earlyVote)) ? earlyVote : sent;
}

/** True if `own` is the recorded certificate or one of a later round. */
function holds(own: VerifiedQc | null, recorded: Uint8Array | null): boolean {
  if (!recorded) return true;
  return own !== null && (equalBytes(own.bytes, recorded) || own.qc.round > decodeQc(recorded).round);
}

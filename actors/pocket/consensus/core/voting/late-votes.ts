import { type ConsensusMessage, decodeQc, MESSAGE_VOTE, STEP_COMMIT } from '../../../chain/consensus/consensus.ts';
import { leaderOf } from '../../../chain/consensus/validators.ts';
import { equalBytes, toHex } from '../../../chain/encoding/hex.ts';
import { emit, type State } from '../state.ts';
import { buildCertificate } from './certificates.ts';

/**
 * Late COMMIT votes. A validator that misses too many blocks is paused, and its presence is proven by the parent's
 * commit QC in each header. A leader stops waiting once it has a quorum, so the slowest honest validators would always
 * appear absent. COMMIT votes therefore also go to the leader of the next height, which adds them to the QC.
 */

export function isCommitVote({ type, step }: { type: number; step: number }): boolean {
  return type === MESSAGE_VOTE && step === STEP_COMMIT;
}

/** Keeps the newest COMMIT vote of each validator for the current height and the tip. */
export function recordCommitVote(s: State, message: ConsensusMessage) {
  const { height, round, blockHash, address, signature } = message;
  if (!isCommitVote(message) || !blockHash || height < s.tip.height || height > s.height) return;
  const earlier = s.commitVotes.get(toHex(address));
  if (earlier && (earlier.height > height || (earlier.height === height && earlier.round >= round))) return;
  s.commitVotes.set(toHex(address), { height, round, blockHash, address, signature });
}

/** Drops the votes of heights below the tip, which no future header can include. */
export function pruneCommitVotes(s: State) {
  for (const [sender, vote] of s.commitVotes) if (vote.height < s.tip.height) s.commitVotes.delete(sender);
}

/** Sends this validator's COMMIT vote to every validator that may propose the next block. */
export function sendCommitVote(s: State, message: ConsensusMessage) {
  recordCommitVote(s, message);
  if (s.settings.election === 'sortition') return emit(s, { kind: 'broadcast', message });
  const { address } = leaderOf(s.validators, s.height + 1n, 0);
  const isKnown = equalBytes(address, s.view.leader.address) || equalBytes(address, s.settings.self);
  if (!isKnown) emit(s, { kind: 'send', to: [address], message });
}

/** The commit QC of the tip, extended with all known late votes. Null at genesis. */
export function buildFullCommitQc(s: State): Uint8Array | null {
  const { commitQc, height, blockHash } = s.tip;
  if (!commitQc) return null;
  const qc = decodeQc(commitQc);
  const late = [...s.commitVotes.values()].filter(
    (vote) =>
      vote.height === height &&
      vote.round === qc.round &&
      equalBytes(vote.blockHash, blockHash) &&
      s.voters.byAddress(toHex(vote.address)) !== undefined &&
      !qc.signatures.some(({ address }) => equalBytes(address, vote.address)),
  );
  if (late.length === 0) return commitQc;
  const signatures = [...qc.signatures, ...late.map(({ address, signature }) => ({ address, signature }))];
  return buildCertificate(s, { ...qc, signatures }).bytes;
}

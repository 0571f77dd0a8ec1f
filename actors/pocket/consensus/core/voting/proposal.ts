import type { Header } from '#chain/blocks/block.ts';
import type { ConsensusMessage } from '#chain/consensus/consensus.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { addBlock } from '../commit/blocks.ts';
import type { VerifiedQc } from '../rules.ts';
import { type Proposal, type State, wallClockMs } from '../state.ts';
import { reportProposedTimestamp } from '../timestamps.ts';
import { isEarlierPrepareQc, isRoundJustified, isTipCommitQc, verifyJustifyQc } from './certificates.ts';

const NONE = new Uint8Array();
/** With IBC, a leader could otherwise use an old time after a halt, and so revive an expired client. */
const MAX_TIME_BEHIND_MS = 60_000;

export type ValidProposal = Pick<Proposal, 'blockHash' | 'justify'>;

/** Why a PREPARE proposal is rejected. Either the leader broke a rule or the local clock is wrong. */
export type RejectionReason =
  | 'block_too_large'
  | 'block_malformed'
  | 'wrong_height'
  | 'wrong_network'
  | 'wrong_parent'
  | 'wrong_proposer'
  | 'time_not_after_parent'
  | 'time_ahead'
  | 'time_behind'
  | 'parent_qc_differs'
  | 'timeout_invalid'
  | 'justify_invalid'
  | 'justify_foreign'
  | 'locked';

/** Rules V9 and P3. Validates a PREPARE proposal from the leader of the view. Does not execute the block. */
export function validatePrepare(s: State, message: ConsensusMessage): ValidProposal | RejectionReason {
  const { block: bytes, blockHash: hash } = message;
  if (!bytes || !hash) return 'block_malformed';
  if (bytes.length > s.settings.maxBlockBytes) return 'block_too_large';
  const found = addBlock(s, bytes, hash, false);
  if (!found) return 'block_malformed';
  const { header } = found.block;
  if (header.height !== s.height) return 'wrong_height';
  if (header.networkId !== s.settings.networkId) return 'wrong_network';
  if (!equalBytes(header.parentHash, s.tip.blockHash)) return 'wrong_parent';
  if (!isRoundJustified(s, message)) return 'timeout_invalid';
  const justify = verifyJustifyQc(s, message);
  if (message.justify && !justify) return 'justify_invalid';
  const prepareQc = justify && isEarlierPrepareQc(s, justify, s.view.round) ? justify : null;
  if (prepareQc && !equalBytes(prepareQc.qc.blockHash, hash)) return 'justify_foreign';
  const refusal = prepareQc ? null : validateNewBlock(s, header, message.address, justify);
  if (refusal) return refusal;
  return s.rules.mayPrepare(s.lockedQc, hash, prepareQc) ? { blockHash: hash, justify } : 'locked';
}

/** Validates a newly proposed block: its proposer, its timestamp and the QC of its parent. */
function validateNewBlock(
  s: State,
  header: Header,
  leader: Uint8Array,
  justify: VerifiedQc | null,
): RejectionReason | null {
  if (justify ? !isTipCommitQc(s, justify) : s.tip.height !== 0n) return 'justify_foreign';
  if (!equalBytes(header.quorumCertificate, justify?.bytes ?? NONE)) return 'parent_qc_differs';
  if (!equalBytes(header.proposerAddress, leader)) return 'wrong_proposer';
  if (header.timestamp_ms <= s.tip.timestamp_ms) return 'time_not_after_parent';
  const refusal = compareWithClock(s, header);
  reportProposedTimestamp(s, header, refusal !== null);
  return refusal;
}

function compareWithClock(s: State, header: Header): RejectionReason | null {
  // A quorum has accepted the parent's time. If its clocks were ahead, no earlier timestamp is valid after it.
  // Nobody has voted on the genesis time, and a chain must not start before it.
  const isEarliest = s.tip.height > 0n && header.timestamp_ms === s.tip.timestamp_ms + 1n;
  if (!isEarliest && header.timestamp_ms > BigInt(wallClockMs(s) + s.settings.maxClockDriftMs)) return 'time_ahead';
  if (s.tip.hasIbc && header.timestamp_ms < wallClockMs(s) - MAX_TIME_BEHIND_MS) return 'time_behind';
  return null;
}

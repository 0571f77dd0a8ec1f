import type { ConsensusMessage } from '#chain/consensus/consensus.ts';
import { FIRST_OPEN_ROUND } from '#chain/consensus/leader-schedule.ts';
import {
  betterCandidate,
  type Candidate,
  candidateValue,
  candidateWeight,
  EXPECTED_CANDIDATES,
  electionInput,
} from '#chain/consensus/sortition.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { ask, canRequest, drop, report, type State } from '../state.ts';
import { expectedLeader } from './schedule.ts';

/**
 * Leader election (section 2.3 of the Pocket consensus specification). The genesis file selects the method.
 *
 * With round robin, the leader is known in advance. With sortition, each validator computes a VRF and sends the proof
 * with its NEWROUND. The best known candidate leads, until the validator accepts a proposal and keeps its sender as
 * leader. Validators can know different candidates, so a round can have two leaders. That wastes the round, as an
 * offline leader does, but never affects safety.
 */

/** How long a sortition leader waits for better candidates after a quorum has entered the view. */
const CANDIDATES_WAIT_MS = 50;

/**
 * True if the sender leads the later view that its proposal is for. With sortition, this cannot be known in advance.
 */
export function canLeadLater(s: State, { height, round, address }: ConsensusMessage): boolean {
  if (s.settings.election === 'sortition') return false;
  return equalBytes(expectedLeader(s, height, round).address, address);
}

/** True if this validator has its VRF proof for the view, or needs none. Otherwise requests the proof. */
export function ensureElectionProof(s: State): boolean {
  if (s.settings.election === 'round_robin' || s.view.proof) return true;
  if (canRequest(s, 'prove')) ask(s, { kind: 'prove', ...drawOf(s) });
  return false;
}

/** True if the VRF proof in a message of this height is its author's. With round robin, no proof is valid. */
export function isProofValid(s: State, { round, address, proof }: ConsensusMessage): boolean {
  const validator = s.validators.byAddress(toHex(address));
  if (s.settings.election === 'round_robin' || !proof || !validator) return false;
  return s.rules.draw(validator, inputOf(s, round), proof) !== null;
}

/** Rules L4 and L5. Processes the VRF proof in a NEWROUND or PREPARE of this view, once per validator. */
export function applyProof(s: State, { address, proof }: ConsensusMessage) {
  const { view, validators } = s;
  const sender = toHex(address);
  const validator = validators.byAddress(sender);
  if (s.settings.election === 'round_robin' || !proof || !validator || view.drawn.has(sender)) return;
  const output = s.rules.draw(validator, inputOf(s, view.round), proof);
  if (!output) return drop(s, 'proof_invalid');
  // The total includes those that have left the set, so leaving does not change anybody else's draw.
  const total = s.leaders.current.draws?.totalWeight ?? validators.totalPower;
  const weight = candidateWeight(output, stakeInDraw(s, sender), total, EXPECTED_CANDIDATES);
  view.drawn.set(sender, weight > 0 ? { address, value: candidateValue(output, weight) } : null);
  elect(s);
}

/** Rule L7. How many more milliseconds the leader waits for better candidates. */
export function candidatesWaitMs(s: State, quorumMs: number): number {
  const waitMs = quorumMs + CANDIDATES_WAIT_MS - s.nowMs;
  return waitMs > 0 && isCandidateAwaited(s) ? waitMs : 0;
}

/** True under sortition, while the draw of a possible candidate is unknown. */
export function isCandidateAwaited(s: State): boolean {
  if (s.settings.election === 'round_robin') return false;
  const isAwaited = (hex: string): boolean => !s.view.drawn.has(hex) && stakeInDraw(s, hex) > 0n;
  return s.validators.list.some(({ address }) => isAwaited(toHex(address)));
}

/**
 * Rule L6. The stake with which a member of the set takes part in this view's sortition. With 0, it cannot be a
 * candidate.
 */
function stakeInDraw(s: State, hex: string): bigint {
  const { draws, absent } = s.leaders.current;
  const isBarred = s.view.round < FIRST_OPEN_ROUND ? absent.has(hex) : draws?.isOutgrown;
  if (isBarred) return 0n;
  return draws ? draws.weightOf(hex) : s.validators.byAddress(hex)!.power;
}

/** Rule L4. The best candidate leads. Once a proposal is accepted, the leader no longer changes. */
function elect(s: State) {
  const { view } = s;
  if (view.proposals.size > 0) return;
  const candidates = [...view.drawn.values()].filter((one): one is Candidate => one !== null);
  if (candidates.length === 0) return;
  const best = candidates.reduce((a, b) => betterCandidate(a, b));
  if (equalBytes(best.address, view.leader.address)) return;
  view.leader = s.validators.byAddress(toHex(best.address))!;
  report(s, { kind: 'elected', height: s.height, round: view.round, leader: toHex(best.address) });
}

function inputOf(s: State, round: number): Uint8Array {
  return electionInput({ networkId: s.settings.networkId, ...drawOf(s), round });
}

/** With epochs, the seed takes the place of the parent's hash, which its proposer can choose. */
function drawOf(s: State): { height: bigint; round: number; parentHash: Uint8Array } {
  return { height: s.height, round: s.view.round, parentHash: s.leaders.current.draws?.seed ?? s.tip.blockHash };
}

import { min } from '../encoding/bigint.ts';
import type { Params } from '../governance/protocol-state.ts';

/** The arithmetic of staking rewards. See docs/protocol/delegation.md. */

const MILLION = 1_000_000n;
/** 365.25 days. */
const YEAR_MS = 31_557_600_000n;
/** A block may be this late, as after a few failed rounds. The rest of a halt earns nothing. */
const LATE_MS = 60_000;

export interface RewardTerms {
  readonly treasuryRewardPpm: bigint;
  readonly emptyBlockIntervalMs: number;
}

/** 0 before protocol version 6. */
export function treasuryRewardPpm(params: Params): bigint {
  return BigInt(params.get('treasury_reward_ppm') ?? 0);
}

/** The uPOKT that a block moves from the treasury to the reward pool. @param elapsedMs since its parent */
export function treasuryRelease(treasury: bigint, elapsedMs: bigint, terms: RewardTerms): bigint {
  const paidMs = min(elapsedMs, BigInt(terms.emptyBlockIntervalMs + LATE_MS));
  return (treasury * terms.treasuryRewardPpm * paidMs) / (MILLION * YEAR_MS);
}

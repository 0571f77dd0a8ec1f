import { toHex } from '#chain/encoding/hex.ts';
import { hasFeature } from '#chain/governance/protocol-state.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { POOL_DAO, POOL_FEE_COLLECTOR, POOL_PROPOSER_REWARD } from '#chain/state/pools.ts';
import { treasuryRelease } from '#chain/state/treasury.ts';
import type { BlockState } from './block-state.ts';
import { payReward } from './delegation/validators.ts';
import type { RelayOverlay } from './relays/relay-overlay.ts';

/** The sources of a proposer's rewards, at the end of a block. */

const [FEES, DAO, REWARDS] = [toHex(POOL_FEE_COLLECTOR), toHex(POOL_DAO), toHex(POOL_PROPOSER_REWARD)];

/** Divides the fee pool between the proposer (rounded down) and the DAO. @param growth the part that paid for growth */
export function distributeFees(state: BlockState, proposer: Uint8Array, growth: bigint): void {
  const { rules, pools } = state;
  const fees = pools.get(FEES);
  const shared = hasRule(rules.version, 'unsharedGrowth') ? fees - growth : fees;
  const reward = (shared * rules.proposerPercentage) / 100n;
  pools.add(FEES, -fees);
  if (!hasFeature(rules.params, 'burn_fees')) pools.add(DAO, fees - reward);
  payReward(state, proposer, reward, 'block_reward');
}

/** Pays the proposer its share of the reward pool. */
export function payFromRewardPool(state: BlockState, relays: RelayOverlay, proposer: Uint8Array): void {
  const reward = state.pools.get(REWARDS) / relays.sessions.at(-1)!.blocks;
  state.pools.add(REWARDS, -reward);
  payReward(state, proposer, reward, state.rules.treasuryRewardPpm > 0n ? 'block_reward' : 'relay_reward');
}

/** It follows `payFromRewardPool`, so a proposer's timestamp does not change the reward of its own block. */
export function fundRewardPool({ rules, pools }: BlockState, elapsedMs: bigint): void {
  const released = treasuryRelease(pools.get(DAO), elapsedMs, rules);
  pools.add(DAO, -released);
  pools.add(REWARDS, released);
}

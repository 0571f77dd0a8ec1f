import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { hasRule } from '#chain/governance/versions.ts';
import type { Actor } from '#chain/state/actor.ts';
import { commissionAt, MAX_COMMISSION_RISE, type Profile } from '#chain/state/delegation/profile.ts';
import { delegatorsReward, unbiasedDelegatorsReward } from '#chain/state/delegation/shares.ts';
import { integerParam } from '#chain/state/param-value.ts';
import { POOL_VALIDATOR_STAKE } from '#chain/state/pools.ts';
import type { MessageValidatorProfile } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import type { BlockState } from '../block-state.ts';
import { rewardAddress } from '../staking.ts';

/** The validator's side of delegation: its profile, and the division of its rewards. */

/** Invariant: it holds exactly the self-stakes, the tokens of bonds, unbonding entries and deposits. */
export const STAKE_POOL = toHex(POOL_VALIDATOR_STAKE);

/** @throws ACTOR_UNKNOWN, TX_SIGNER_INVALID, COMMISSION_RISE */
export function setProfile(
  state: BlockState,
  { validator, name, website, commission, signer }: MessageValidatorProfile,
): void {
  requireOutput(state, validator, signer);
  const { stakes } = state;
  const before = stakes.profiles.get(toHex(validator));
  const rates = before === undefined ? { commission, pending: null } : nextRates(state, before, commission);
  stakes.profiles.put({ validator, name, website, ...rates });
  // So the validator pays for its bond, and not its first delegator.
  if (!stakes.hasBond(validator)) stakes.putBond(stakes.bond(validator));
}

function nextRates(
  { height, rules }: BlockState,
  profile: Profile,
  wanted: number,
): Pick<Profile, 'commission' | 'pending'> {
  const commission = commissionAt(profile, height);
  if (wanted <= commission) return { commission: wanted, pending: null };
  if (wanted === profile.pending?.commission) return { commission, pending: profile.pending };
  const most = commission + MAX_COMMISSION_RISE;
  if (wanted > most) {
    throw validatorError(
      'COMMISSION_RISE',
      profile.validator,
      `can raise its commission from ${commission} to at most ${most} basis points`,
    );
  }
  return {
    commission,
    pending: { commission: wanted, height: height + integerParam(rules.params, 'commission_delay_blocks') },
  };
}

/** Pays a proposer's reward. The delegators' part stays staked, and raises the value of their shares. */
export function payReward(
  state: BlockState,
  proposer: Uint8Array,
  reward: bigint,
  reason: 'block_reward' | 'relay_reward',
): void {
  const { stakes, validators, rules, height } = state;
  const bond = stakes.bond(proposer);
  const profile = stakes.profiles.get(toHex(proposer));
  const selfStake = validators.get(toHex(proposer))?.stakedAmount ?? 0n;
  const commission = profile ? commissionAt(profile, height) : 0;
  const staked = hasRule(rules.version, 'treasuryRewards')
    ? unbiasedDelegatorsReward(reward, selfStake, bond.tokens, commission, height)
    : delegatorsReward(reward, selfStake, bond.tokens, commission);
  state.accounts.add(toHex(rewardAddress(rules, validators, proposer)), reward - staked, { reason });
  if (staked === 0n) return;
  stakes.putBond({ ...bond, tokens: bond.tokens + staked });
  state.pools.add(STAKE_POOL, staked);
}

/** @throws ACTOR_UNKNOWN */
export function requireValidator({ validators }: BlockState, address: Uint8Array): Actor {
  const validator = validators.get(toHex(address));
  if (validator !== undefined) return validator;
  throw validatorError(
    'ACTOR_UNKNOWN',
    address,
    'is not staked. If it was paid out, its delegators can withdraw at once',
  );
}

/** The operator's key is on a server, so it neither sets the commission nor votes. @throws ACTOR_UNKNOWN, TX_SIGNER_INVALID */
export function requireOutput(state: BlockState, validator: Uint8Array, signer: Uint8Array): void {
  const { output } = requireValidator(state, validator);
  if (equalBytes(output, signer)) return;
  throw validatorError(
    'TX_SIGNER_INVALID',
    validator,
    `accepts this message only from its output address, ${toHex(output)}`,
  );
}

export function validatorError(code: string, address: Uint8Array, reason: string): CodedError {
  const validator = toHex(address);
  return new CodedError(code, `Validator ${validator} ${reason}.`, { validator });
}

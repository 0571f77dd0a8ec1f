import { heldFor } from '#actors/pocket/utility/testing/model/holders/compare.ts';
import { releaseOf } from '#actors/pocket/utility/testing/model/holders/delegation.ts';
import { balanceChange, hex, isPayment, isVersion5, isVersion6, param, sum } from './facts.ts';
import type { Observation, StateFacts, Truth } from './observation.ts';
import { expect } from './violation.ts';

const STAKE_POOL = poolNamed('ValidatorStakePool');
const APP_POOL = poolNamed('AppStakePool');
const TREASURY = poolNamed('DAO');
const REWARD_POOL = poolNamed('ProposerReward');

function poolNamed(name: string): string {
  return hex(Buffer.from(name)).padEnd(40, '0');
}

function supplyOf({ accounts, pools }: StateFacts): bigint {
  return sum(accounts.values()) + sum(pools.values());
}

export function checkFunds({ before, after, transactions }: Observation, { hostile }: Truth): void {
  const minted = supplyOf(after) - supplyOf(before);
  expect(minted <= 0n, 'funds', () => `${minted} uPOKT were minted`);
  const pool = after.pools.get(STAKE_POOL);
  const staked = sum([...after.validators.values()].map(({ stake }) => stake)) + heldFor(after.records);
  expect(pool === staked, 'funds', () => `the pool holds ${pool} uPOKT for stakes of ${staked}`);
  if (before.accounts === after.accounts) return;
  for (const [address, balance] of before.accounts) {
    if (after.accounts.get(address)! >= balance || hostile.has(address)) continue;
    const hasSigned = transactions.some(({ signer }) => signer === address);
    expect(hasSigned, 'funds', () => `${address} lost funds without signing anything`);
  }
}

/** What the proposer's output address got. Null if its balance may also have changed for another reason. */
export function observedReward(block: Observation, { hostile }: Truth): bigint | null {
  const { before, proposer, transactions } = block;
  const { output } = before.validators.get(proposer)!;
  const payee = isVersion5(block) ? output : proposer;
  const isPaidOut = [...before.validators.values()].some(
    (one) => one.payoutHeight === block.height && one.output === payee,
  );
  if (hostile.has(proposer) || isPaidOut || transactions.some(({ signer }) => signer === payee)) return null;
  return balanceChange(block, payee);
}

export function poolRewardOf({ before }: Observation): bigint {
  return (before.pools.get(REWARD_POOL) ?? 0n) / param(before, 'blocks_per_session');
}

/** Settled claims also fund the reward pool. In a block that may have one, the release is a lower bound. */
export function checkTreasury(block: Observation): void {
  const { before, after } = block;
  const inflow = after.pools.get(REWARD_POOL)! - before.pools.get(REWARD_POOL)! + poolRewardOf(block);
  const isExact = after.pools.get(APP_POOL) === before.pools.get(APP_POOL);
  const treasury = after.pools.get(TREASURY)! + (isExact ? inflow : 0n);
  const due = releaseOf(treasury, before.params, after.timestampMs - before.timestampMs);
  expect(isExact ? inflow === due : inflow >= due, 'treasury', () => `the reward pool got ${inflow} uPOKT, not ${due}`);
}

/** @param paid to the proposer's output address and its bond together */
export function checkReward(block: Observation, paid: bigint): void {
  const { before, proposer, transactions } = block;
  // Only the fee of a transfer is modelled. With other messages, the sum is a lower bound.
  // Before version 6, the price of a new account adds to it too.
  const transfers = transactions.filter(
    ({ message, signer }) =>
      message.type === 'utility.MessageSend' &&
      (isVersion6(block) || before.accounts.has(hex(message.to))) &&
      !before.groups.has(signer!),
  );
  const fees = BigInt(transfers.length) * param(before, 'message_send_fee');
  const expected = (fees * param(before, 'proposer_percentage_of_fees')) / 100n + poolRewardOf(block);
  const isRight = transfers.length === transactions.length ? paid === expected : paid >= expected;
  expect(isRight, 'rewards', () => `the proposer ${proposer} earned ${paid} uPOKT, not ${expected}`);
}

export function checkAffordability({ proposer, transactions }: Observation, { hostile }: Truth): void {
  if (hostile.has(proposer)) return;
  for (const { message, signer, error } of transactions) {
    const isCharged = isPayment(message) && error === 'INSUFFICIENT_FUNDS';
    expect(!isCharged, 'affordability', () => `${signer} paid the fee of a transfer that it could not afford`);
  }
}

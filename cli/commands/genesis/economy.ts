import { MAX_BLOCK_TRANSACTIONS } from '#actors/pocket/utility/core/ledger/rules.ts';
import { formatTokens } from '#api/text/amounts.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { genesisValidators } from '#chain/genesis/genesis.ts';
import { MAX_COMMISSION } from '#chain/state/delegation/profile.ts';
import { integerParam } from '#chain/state/param-value.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import { treasuryRewardPpm } from '#chain/state/treasury.ts';
import { type NewNetwork, supplyOf } from '#config/new-network.ts';

/** What staking earns on a new network, and what filling its blocks costs. */

const DAY_MS = 86_400_000;
/** A transfer without a memo, as a block holds it. */
const TRANSFER_BYTES = 250;

export function describeYield({ genesis }: NewNetwork): string {
  const treasury = genesis.pools.find(({ address }) => equalBytes(address, POOL_DAO))!.amount;
  // The rate applies to a balance that falls with every block.
  const paid = Number(treasury) * -Math.expm1(-Number(treasuryRewardPpm(genesis.params)) / 1e6);
  if (paid === 0)
    return 'Staking earns only from fees and relays. Further rewards need a treasury and treasury_reward_ppm.';
  const set = genesisValidators(genesis);
  const yields = set.list.map(({ address, power }) => {
    const { stakedAmount } = genesis.validators.find((one) => equalBytes(one.address, address))!;
    const { commission } = genesis.profiles.find(({ validator }) => equalBytes(validator, address))!;
    const earned = (paid * Number(power)) / Number(set.totalPower);
    return (earned / Number(stakedAmount)) * (1 - commission / MAX_COMMISSION);
  });
  const range = new Set([Math.min(...yields), Math.max(...yields)].map(formatShare));
  return `The treasury pays about ${formatEstimate(paid)} for staking in the first year. At these stakes, a delegator earns ${[...range].join(' to ')}.`;
}

/** In uPOKT. */
export function fullDayFees(network: NewNetwork): number {
  const { params, maxBlockBytes, blockInterval_ms } = network.genesis;
  const transfers = Math.min(MAX_BLOCK_TRANSACTIONS, Math.floor(maxBlockBytes / TRANSFER_BYTES));
  return (DAY_MS / blockInterval_ms) * transfers * Number(integerParam(params, 'message_send_fee'));
}

export function describeFullBlocks(network: NewNetwork): string {
  const fees = fullDayFees(network);
  return `A day of blocks full of transfers costs up to ${formatEstimate(fees)}, or ${formatShare(fees / Number(supplyOf(network)))} of the supply.`;
}

function formatEstimate(upokt: number): string {
  return formatTokens(BigInt(Math.round(Number(upokt.toPrecision(4)))));
}

function formatShare(share: number): string {
  return share.toLocaleString('en-US', { style: 'percent', maximumSignificantDigits: 3 });
}

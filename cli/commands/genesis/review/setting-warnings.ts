import { VALID_BLOCKS } from '#api/client/lifetime.ts';
import { formatPeriod } from '#api/text/params.ts';
import { hasGroupPrefix } from '#api/text/recipient.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { type Genesis, maxValidators } from '#chain/genesis/genesis.ts';
import { findIbcObstacle } from '#chain/ibc/ibc-feature.ts';
import { ACL_OWNER, DEFAULT_OWNER, ownerParamsIn } from '#chain/state/params.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import { treasuryRewardPpm } from '#chain/state/treasury.ts';
import { type NewNetwork, supplyOf } from '#config/new-network.ts';
import { fullDayFees } from '../economy.ts';
import { REACTION_MS } from './genesis-hazards.ts';

/** A warning, or false if it does not apply. */
type Finding = string | false;

const FEW_VALIDATORS = 100;
const FASTEST_BLOCK_MS = 100;
/** The IBC relayer waits two minutes for a proof, which takes a few blocks. */
const SLOWEST_IBC_BLOCK_MS = 30_000;
/** The default of `servicer.max_chain_age_ms`. */
const MAX_CHAIN_AGE_MS = 30_000;
const SIGNING_MS = 300_000;
/** As a share of the supply. */
const CHEAP_DAY = 0.001;

/** The limits that follow from the permanent settings, the owners and the distribution of a new network. */
export function settingWarnings(network: NewNetwork): string[] {
  const { genesis } = network;
  return [
    ...timingWarnings(genesis),
    ...formatWarnings(genesis),
    ...ownerWarnings(network),
    ...economyWarnings(network),
  ].filter((finding) => finding !== false);
}

function timingWarnings(genesis: Genesis): Finding[] {
  const { blockInterval_ms: busyMs, emptyBlockInterval_ms: idleMs, txWindowBlocks } = genesis;
  const windowMs = txWindowBlocks * busyMs;
  return [
    2 * idleMs > MAX_CHAIN_AGE_MS &&
      `with this empty_block_interval_ms, servicers reject relays unless they set servicer.max_chain_age_ms to ${2 * idleMs}.`,
    busyMs < FASTEST_BLOCK_MS &&
      `block_interval_ms is ${busyMs}. Distant validators cannot keep that pace, and a transaction can expire in ${formatPeriod(VALID_BLOCKS * busyMs)}.`,
    busyMs > SLOWEST_IBC_BLOCK_MS &&
      `block_interval_ms makes a payment take up to ${formatPeriod(busyMs)}, and IBC handshakes can time out.`,
    windowMs < SIGNING_MS &&
      `tx_window_blocks leaves only ${formatPeriod(windowMs)} to sign offline or in a wallet. Governance cannot change it.`,
  ];
}

function formatWarnings(genesis: Genesis): Finding[] {
  const obstacle = findIbcObstacle(genesis);
  return [
    maxValidators(genesis) < FEW_VALIDATORS &&
      `max_block_bytes limits the set to ${maxValidators(genesis)} validators. Governance cannot change it.`,
    obstacle !== null && `${obstacle}, so this network can never turn it on.`,
  ];
}

function ownerWarnings(network: NewNetwork): Finding[] {
  const { params, groups, blockInterval_ms: intervalMs } = network.genesis;
  const owner = params.get(ACL_OWNER)!;
  const isKey = (address = ''): boolean => address !== '' && address !== DEFAULT_OWNER && !hasGroupPrefix(address);
  const single = [...ownerParamsIn(params), 'ibc_recovery_address'].filter((name) => isKey(params.get(name)));
  return [
    isKey(owner)
      ? 'the owner is a single key, which can take the treasury and stop the chain. Prefer a group.'
      : single.length > 0 && `a single key acts without the owner as ${single.join(', ')}.`,
    Boolean(params.get('fisherman_allow_list')) && 'each key in fisherman_allow_list can draw on the treasury.',
    groups.some(
      ({ address, policy }) => toHex(address) === owner && Number(policy.delayBlocks) * intervalMs < REACTION_MS,
    ) && 'the delay of the owner leaves less than an hour to revoke a proposal.',
  ];
}

function economyWarnings(network: NewNetwork): Finding[] {
  const { params, pools } = network.genesis;
  const treasury = pools.find(({ address }) => equalBytes(address, POOL_DAO))!.amount;
  const fees = fullDayFees(network);
  return [
    fees > 0 &&
      fees < CHEAP_DAY * Number(supplyOf(network)) &&
      `a day of full blocks costs less than ${100 * CHEAP_DAY}% of the supply. Raise message_send_fee.`,
    treasuryRewardPpm(params) > 0 &&
      treasury === 0n &&
      'treasury_reward_ppm pays almost nothing, because the treasury starts empty.',
  ];
}

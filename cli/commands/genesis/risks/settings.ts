import { DEFAULT_TIMING, VALID_BLOCKS } from '../../../../actors/pocket/api/client/lifetime.ts';
import { formatPeriod } from '../../../../actors/pocket/api/text/params.ts';
import { hasGroupPrefix } from '../../../../actors/pocket/api/text/recipient.ts';
import { equalBytes, toHex } from '../../../../actors/pocket/chain/encoding/hex.ts';
import { type Genesis, maxValidators } from '../../../../actors/pocket/chain/genesis/genesis.ts';
import { findIbcObstacle } from '../../../../actors/pocket/chain/ibc/ibc-feature.ts';
import { ACL_OWNER, DEFAULT_OWNER, ownerParamsIn } from '../../../../actors/pocket/chain/state/params.ts';
import { POOL_DAO, POOL_VALIDATOR_STAKE } from '../../../../actors/pocket/chain/state/pools.ts';
import { treasuryRewardPpm } from '../../../../actors/pocket/chain/state/treasury.ts';
import { type NewNetwork, supplyOf } from '../../../../config/new-network.ts';
import { fullDayFees } from '../economy.ts';
import { nameOf } from '../summary.ts';

/** A warning, or false if it does not apply. */
type Finding = string | false;

/** Of well-known chains. No list can be complete. */
const FOREIGN_PREFIXES =
  `pokt cosmos osmo juno akash celestia inj sei dydx noble neutron terra kava secret stars stride axelar
  evmos cro thor bnb band fetch agoric kujira archway dym bc tb ltc addr stake erd one zil avax`.split(/\s+/);
const FEW_VALIDATORS = 100;
const MAX_IDLE_RATIO = 10;
const FASTEST_BLOCK_MS = 100;
/** The IBC relayer waits two minutes for a proof, which takes a few blocks. */
const SLOWEST_IBC_BLOCK_MS = 30_000;
/** The default of `servicer.max_chain_age_ms`. */
const MAX_CHAIN_AGE_MS = 30_000;
/** A transaction needs this long to reach a proposer, and a few proposers to try. */
const SHORTEST_WINDOW = { ms: 5_000, blocks: 5 };
const SIGNING_MS = 300_000;
const REACTION_MS = 3_600_000;
/** As a share of the supply. */
const CHEAP_DAY = 0.001;

/** The risks in the permanent settings, the owners and the distribution of a new network. */
export function findSettingRisks(network: NewNetwork): string[] {
  const { genesis } = network;
  return [...timingRisks(genesis), ...formatRisks(genesis), ...ownerRisks(network), ...economyRisks(network)].filter(
    (finding) => finding !== false,
  );
}

function timingRisks(genesis: Genesis): Finding[] {
  const { blockInterval_ms: busyMs, emptyBlockInterval_ms: idleMs, txWindowBlocks } = genesis;
  const windowMs = txWindowBlocks * busyMs;
  const fewestBlocks = Math.max(SHORTEST_WINDOW.blocks, Math.ceil(SHORTEST_WINDOW.ms / busyMs));
  return [
    idleMs > MAX_IDLE_RATIO * busyMs &&
      `empty_block_interval_ms makes every period up to ${Math.round(idleMs / busyMs).toLocaleString('en-US')} times as long on an idle chain, including unstaking and the owner's delay.`,
    2 * idleMs > MAX_CHAIN_AGE_MS &&
      `with this empty_block_interval_ms, servicers reject relays unless they set servicer.max_chain_age_ms to ${2 * idleMs}.`,
    idleMs < busyMs && 'empty_block_interval_ms is below block_interval_ms, so periods can end earlier than they say.',
    busyMs < FASTEST_BLOCK_MS &&
      `block_interval_ms is ${busyMs}. Distant validators cannot keep that pace, and a transaction can expire in ${formatPeriod(VALID_BLOCKS * busyMs)}.`,
    busyMs > SLOWEST_IBC_BLOCK_MS &&
      `block_interval_ms makes a payment take up to ${formatPeriod(busyMs)}, and IBC handshakes can time out.`,
    txWindowBlocks < fewestBlocks &&
      `tx_window_blocks lets transactions expire before they reach a block. Set it to at least ${fewestBlocks}.`,
    windowMs < SIGNING_MS &&
      `tx_window_blocks leaves only ${formatPeriod(windowMs)} to sign offline or in a wallet. Governance cannot change it.`,
    txWindowBlocks < VALID_BLOCKS &&
      `tx_window_blocks is below ${VALID_BLOCKS}, so the default transactions of release 0.8.0 and earlier are refused.`,
    txWindowBlocks > DEFAULT_TIMING.txWindowBlocks &&
      windowMs > REACTION_MS &&
      `tx_window_blocks makes every node remember the transactions of ${formatPeriod(windowMs)}, which can exhaust its memory.`,
  ];
}

function formatRisks(genesis: Genesis): Finding[] {
  const obstacle = findIbcObstacle(genesis);
  return [
    FOREIGN_PREFIXES.includes(genesis.addressPrefix) &&
      `address_prefix ${genesis.addressPrefix} belongs to another network. Its addresses would be accepted here, where their keys cannot spend.`,
    maxValidators(genesis) < FEW_VALIDATORS &&
      `max_block_bytes limits the set to ${maxValidators(genesis)} validators. Governance cannot change it.`,
    obstacle !== null && `${obstacle}, so this network can never turn it on.`,
  ];
}

function ownerRisks(network: NewNetwork): Finding[] {
  const { params, groups, blockInterval_ms: intervalMs } = network.genesis;
  const owner = params.get(ACL_OWNER)!;
  const isKey = (address = ''): boolean => address !== '' && address !== DEFAULT_OWNER && !hasGroupPrefix(address);
  const single = [...ownerParamsIn(params), 'ibc_recovery_address'].filter((name) => isKey(params.get(name)));
  return [
    owner === DEFAULT_OWNER && 'the network has no owner, so only a restart can correct a parameter or upgrade it.',
    isKey(owner)
      ? 'the owner is a single key, which can take the treasury and stop the chain. Prefer a group.'
      : single.length > 0 && `a single key acts without the owner as ${single.join(', ')}.`,
    Boolean(params.get('fisherman_allow_list')) && 'each key in fisherman_allow_list can draw on the treasury.',
    ...groups.flatMap(({ address, policy: { members, threshold, delayBlocks, votingBlocks } }) => {
      const isOwner = toHex(address) === owner;
      const name = isOwner ? 'the owner' : `the output of ${nameOf(network, toHex(address))}`;
      return [
        threshold === 1 && `the threshold of ${name} is 1, so a single key controls it.`,
        threshold === members.length && `the threshold of ${name} needs every member, so one lost key locks it.`,
        isOwner &&
          Number(delayBlocks) * intervalMs < REACTION_MS &&
          `the delay of ${name} leaves less than an hour to revoke a proposal.`,
        Number(votingBlocks) * intervalMs < REACTION_MS &&
          `the voting_period of ${name} leaves less than an hour to collect approvals.`,
      ];
    }),
  ];
}

function economyRisks(network: NewNetwork): Finding[] {
  const { params, pools, voteWeight } = network.genesis;
  const pool = (wanted: Uint8Array): bigint => pools.find(({ address }) => equalBytes(address, wanted))!.amount;
  const staked = pool(POOL_VALIDATOR_STAKE);
  const [large] = [...network.balances].find(([, amount]) => 2n * amount >= staked) ?? [];
  const fees = fullDayFees(network);
  return [
    fees > 0 &&
      fees < CHEAP_DAY * Number(supplyOf(network)) &&
      `a day of full blocks costs less than ${100 * CHEAP_DAY}% of the supply. Raise message_send_fee.`,
    treasuryRewardPpm(params) > 0 &&
      pool(POOL_DAO) === 0n &&
      'treasury_reward_ppm pays almost nothing, because the treasury starts empty.',
    voteWeight === 'stake' &&
      large !== undefined &&
      `the balance of ${nameOf(network, large)} buys a third of the votes, which can halt the chain. Stake more of the supply.`,
  ];
}

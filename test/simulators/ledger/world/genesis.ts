import { genesisText, stakedEntry } from '#actors/pocket/utility/testing/fixtures.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { MAX_TRANSACTION_BYTES } from '#chain/encoding/sizes.ts';
import { HEADER_BYTES, HEADER_BYTES_PER_VALIDATOR } from '#chain/genesis/genesis.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import {
  APP,
  DELEGATORS,
  FLOODERS,
  HOLDER,
  HOSTILE_APP,
  HOSTILE_FISHERMAN,
  HOSTILE_GROUPS,
  HOSTILE_KEYS,
  HOSTILE_SERVICER,
  MINIMUM_STAKE,
  OUTPUT_KEYS,
  OWNER,
  POKT,
  SERVICER,
  SUCCESSOR,
  USER,
  VALIDATOR_KEYS,
} from './cast.ts';
import type { Network } from './networks.ts';

/** More than any run can spend. */
const FUNDS = String(10_000_000_000n * POKT);
/** In ppm of that much. At higher rates, compounding could take the adversary above its share of the stake. */
export const REWARD_RATES = ['0', '1', '1000'] as const;
export const SESSION_BLOCKS = 60n;
export const TX_WINDOW_BLOCKS = 100n;

/** The genesis file of a network. The seed chooses the parameters that the network leaves open. */
export function genesisOf(network: Network, version: number, random: RandomSource): string {
  const { setLimit, isListed, hasIbc, isScarce, hasNode } = network;
  const seats = network.seats.map((seat, index) => ({
    ...seat,
    key: VALIDATOR_KEYS[index]!,
    output: OUTPUT_KEYS[index]!,
  }));
  const staked = seats.filter(({ stake }) => stake > 0n);
  const operators = seats.filter(({ role, stake }) => role !== 'hostile' || stake === 0n).map(({ key }) => key);
  const outputs = staked.filter(({ role }) => role !== 'hostile').map(({ output }) => output);
  const funded = [
    OWNER,
    SUCCESSOR,
    USER,
    SERVICER,
    ...DELEGATORS,
    ...outputs,
    ...HOSTILE_KEYS,
    ...HOSTILE_GROUPS,
    ...operators,
    ...(hasNode ? FLOODERS : []),
  ];
  const { validator_epoch_blocks, ...params } = {
    acl_owner: OWNER.hex,
    blocks_per_session: String(SESSION_BLOCKS),
    fisherman_allow_list: HOSTILE_FISHERMAN.hex,
    proof_request_probability_ppm: '1000000',
    double_sign_burn_percentage: random.pick(['0', '5', '5', '100']),
    validator_minimum_pause_blocks: random.pick(['0', '4']),
    validator_max_pause_blocks: '10000000',
    validator_unstaking_blocks: random.pick(['30', '2016']),
    validator_epoch_blocks: random.pick(['4', '20', '60', '200']),
    validator_maximum_missed_blocks: random.pick(['3', '3', '520']),
    ...(hasRule(version, 'treasuryRewards') && { treasury_reward_ppm: random.pick(REWARD_RATES) }),
    ...(isListed && { validator_allow_list: seats.map(({ key }) => key.hex).join() }),
    ...(isScarce && { max_state_bytes: String(50_000 + 6_000 * staked.length) }),
    ...network.params,
  };
  return genesisText([], [], {
    protocol_version: version,
    vote_weight: 'stake',
    tx_window_blocks: Number(TX_WINDOW_BLOCKS),
    max_block_bytes: setLimit ? MAX_TRANSACTION_BYTES + HEADER_BYTES + HEADER_BYTES_PER_VALIDATOR * setLimit : 4e6,
    ...(hasIbc && { features: ['ibc'] }),
    accounts: funded.map(({ hex }) => ({ address: hex, amount: FUNDS })),
    pools: [{ address: toHex(POOL_DAO), amount: FUNDS }],
    groups: HOSTILE_GROUPS.map(({ entry }) => entry),
    validators: staked.map(({ key, role, stake, output }) => ({
      ...stakedEntry(key, stake),
      chains: [],
      output: role === 'hostile' ? HOLDER.hex : output.hex,
    })),
    applications: [APP, HOSTILE_APP].map((key) => stakedEntry(key, MINIMUM_STAKE)),
    servicers: [SERVICER, HOSTILE_SERVICER].map((key) => stakedEntry(key, MINIMUM_STAKE)),
    fishermen: [stakedEntry(HOSTILE_FISHERMAN, MINIMUM_STAKE)],
    // Version 4 has no floor for downtime, so a low limit would be its owner's fault.
    params: { ...params, ...(version < 5 ? { validator_maximum_missed_blocks: '200' } : { validator_epoch_blocks }) },
  });
}

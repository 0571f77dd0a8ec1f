import { ADDRESS_BYTES } from '../encoding/address.ts';
import { toHex } from '../encoding/hex.ts';

export interface Pool {
  readonly name: string;
  /** 20 bytes. */
  readonly address: Uint8Array;
}

/** A pool's address is its name in ASCII, padded with zero bytes to 20. */
function poolAddress(name: string): Uint8Array {
  const address = new Uint8Array(ADDRESS_BYTES);
  address.set(new TextEncoder().encode(name));
  return address;
}

export const POOL_DAO = poolAddress('DAO');
export const POOL_FEE_COLLECTOR = poolAddress('FeeCollector');

/** Application stakes, including the amounts of unsettled claims. */
export const POOL_APP_STAKE = poolAddress('AppStakePool');

/** What the servicers have staked. */
export const POOL_SERVICER_STAKE = poolAddress('ServicerStakePool');

/** What the validators have staked. */
export const POOL_VALIDATOR_STAKE = poolAddress('ValidatorStakePool');

/** What the fishermen have staked. */
export const POOL_FISHERMAN_STAKE = poolAddress('FishermanStakePool');

/** What the gateways have staked. */
export const POOL_GATEWAY_STAKE = poolAddress('GatewayStakePool');

/** The proposers' share of relay payments, and the treasury's rewards. Each block pays a part of it to its proposer. */
export const POOL_PROPOSER_REWARD = poolAddress('ProposerReward');

/** The uPOKT that IBC channels have sent to other chains. Only an exported genesis file has this pool. */
export const POOL_IBC_ESCROW = poolAddress('IbcEscrow');

/** The pools of every network. */
export const POOLS: readonly Pool[] = [
  { name: 'DAO', address: POOL_DAO },
  { name: 'FeeCollector', address: POOL_FEE_COLLECTOR },
  { name: 'AppStakePool', address: POOL_APP_STAKE },
  { name: 'ValidatorStakePool', address: POOL_VALIDATOR_STAKE },
  { name: 'ServicerStakePool', address: POOL_SERVICER_STAKE },
  { name: 'FishermanStakePool', address: POOL_FISHERMAN_STAKE },
];

/** The pools of a network with relays. */
export const RELAY_POOLS: readonly Pool[] = [...POOLS, { name: 'ProposerReward', address: POOL_PROPOSER_REWARD }];

/** The pools of a network with staked gateways. */
export const ALL_POOLS: readonly Pool[] = [...RELAY_POOLS, { name: 'GatewayStakePool', address: POOL_GATEWAY_STAKE }];

/** The pools of a network that has had IBC. */
export const IBC_POOLS: readonly Pool[] = [...ALL_POOLS, { name: 'IbcEscrow', address: POOL_IBC_ESCROW }];

/** True for the hex address of any pool but the IBC escrow. */
export function isPoolAddress(hex: string): boolean {
  return ALL_POOLS.some(({ address }) => toHex(address) === hex);
}

const POOL_ADDRESSES: ReadonlySet<string> = new Set(IBC_POOLS.map(({ address }) => toHex(address)));

/** Like `isPoolAddress`, and true for the IBC escrow too. */
export function isAnyPoolAddress(hex: string): boolean {
  return POOL_ADDRESSES.has(hex);
}

import { toHex } from '#chain/encoding/hex.ts';
import { ACTOR_VALIDATOR, type Actor } from '#chain/state/actor.ts';
import type { Epoch } from '#chain/state/epoch.ts';
import {
  POOL_APP_STAKE,
  POOL_DAO,
  POOL_FEE_COLLECTOR,
  POOL_FISHERMAN_STAKE,
  POOL_GATEWAY_STAKE,
  POOL_IBC_ESCROW,
  POOL_PROPOSER_REWARD,
  POOL_SERVICER_STAKE,
  POOL_VALIDATOR_STAKE,
} from '#chain/state/pools.ts';
import type { StakeRecords } from '#chain/state/stake-records.ts';
import type { CheckpointView } from './checkpoints/record.ts';
import type { IbcView } from './ibc/overlay.ts';
import type { GroupsRead } from './overlays/group-view.ts';
import type { RelayView } from './relays/relay-overlay.ts';

const POOLS_OF_RELAYS = [
  POOL_APP_STAKE,
  POOL_SERVICER_STAKE,
  POOL_FISHERMAN_STAKE,
  POOL_GATEWAY_STAKE,
  POOL_PROPOSER_REWARD,
];

/** The parent's state, apart from accounts and the replay window. Hex addresses; an absent balance is zero. */
export interface StateView {
  readonly pools: ReadonlyMap<string, bigint>;
  /** All staked validators, whatever their status, by hex address. */
  readonly validators: ReadonlyMap<string, Actor>;
  /** Hex addresses of the parent's validator set, ascending. */
  readonly voters: readonly string[];
  /** Absent before protocol version 5. */
  readonly epoch?: Epoch | undefined;
  /** Absent before protocol version 5. */
  readonly stakes?: StakeRecords | undefined;
  /** Null before relays begin. */
  readonly relays: RelayView | null;
  /** Absent for a block without group messages. */
  readonly groups?: GroupsRead | undefined;
  /** Absent for a block without IBC transactions. */
  readonly ibc?: IbcView | undefined;
  /** Absent while the feature `ibc` is off. */
  readonly checkpoints?: CheckpointView | undefined;
}

/**
 * The pools that a block reads.
 * @param withRelays false until relays are enabled
 * @param withIbc true if the block has IBC transactions
 */
export function touchedPools(withRelays: boolean, withIbc = false): Uint8Array[] {
  const pools = [POOL_FEE_COLLECTOR, POOL_DAO, POOL_VALIDATOR_STAKE];
  return [...pools, ...(withRelays ? POOLS_OF_RELAYS : []), ...(withIbc ? [POOL_IBC_ESCROW] : [])];
}

export function validatorsByAddress(actors: readonly Actor[]): Map<string, Actor> {
  const validators = actors.filter(({ type }) => type === ACTOR_VALIDATOR);
  return new Map(validators.map((actor) => [toHex(actor.address), actor]));
}

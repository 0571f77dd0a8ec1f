import { addressHex } from '../../chain/encoding/address.ts';
import type { HashList } from '../../chain/encoding/hash-list.ts';
import { toHex } from '../../chain/encoding/hex.ts';
import { amountsByAddress } from '../../chain/state/account.ts';
import { ACTOR_VALIDATOR, type Actor } from '../../chain/state/actor.ts';
import {
  POOL_APP_STAKE,
  POOL_DAO,
  POOL_FEE_COLLECTOR,
  POOL_FISHERMAN_STAKE,
  POOL_GATEWAY_STAKE,
  POOL_PROPOSER_REWARD,
  POOL_SERVICER_STAKE,
  POOL_VALIDATOR_STAKE,
} from '../../chain/state/pools.ts';
import type { AccountRow } from '../../persistence/protocol.ts';
import { type PreparedTransaction, replayKeysOf } from './prepared-transaction.ts';
import type { RelayView } from './relays/relay-overlay.ts';

const POOLS_OF_RELAYS = [
  POOL_APP_STAKE,
  POOL_SERVICER_STAKE,
  POOL_FISHERMAN_STAKE,
  POOL_GATEWAY_STAKE,
  POOL_PROPOSER_REWARD,
];

/** The parent's state, for the keys that a block touches. Hex addresses; an absent balance is zero. */
export interface StateView {
  readonly accounts: ReadonlyMap<string, bigint>;
  readonly pools: ReadonlyMap<string, bigint>;
  /** Hex replay keys that are in the replay window. */
  readonly replayed: ReadonlySet<string>;
  /** All staked validators, whatever their status, by hex address. */
  readonly validators: ReadonlyMap<string, Actor>;
  /** Hex addresses of the parent's validator set, ascending. */
  readonly voters: readonly string[];
  /** Null before relays begin. */
  readonly relays: RelayView | null;
}

/** The keys that a block reads, apart from the accounts that receive payouts at its end. */
export interface TouchedKeys {
  readonly accounts: Uint8Array[];
  readonly pools: Uint8Array[];
  readonly replayKeys: HashList;
}

/** @param withRelays false until relays are enabled */
export function touchedKeys(
  transactions: readonly PreparedTransaction[],
  proposer: Uint8Array,
  withRelays = false,
): TouchedKeys {
  const accounts = new Map([[toHex(proposer), proposer]]);
  for (const { sender, payer, transaction } of transactions) {
    const { message } = transaction;
    if (payer !== null) accounts.set(sender, payer);
    if ('to' in message && message.to.length > 0) accounts.set(addressHex(message.to), message.to);
  }
  return {
    accounts: [...accounts.values()],
    pools: [POOL_FEE_COLLECTOR, POOL_DAO, POOL_VALIDATOR_STAKE, ...(withRelays ? POOLS_OF_RELAYS : [])],
    replayKeys: replayKeysOf(transactions),
  };
}

/** Builds the view from what persistence read. */
export function stateView(
  read: { accounts: readonly AccountRow[]; pools: readonly AccountRow[]; replayed: readonly Uint8Array[] },
  { actors, voters }: { actors: readonly Actor[]; voters: readonly Uint8Array[] },
  relays: RelayView | null,
): StateView {
  return {
    accounts: amountsByAddress(read.accounts),
    pools: amountsByAddress(read.pools),
    replayed: new Set(read.replayed.map(toHex)),
    validators: validatorsByAddress(actors),
    voters: voters.map(toHex).sort(),
    relays,
  };
}

export function validatorsByAddress(actors: readonly Actor[]): Map<string, Actor> {
  const validators = actors.filter(({ type }) => type === ACTOR_VALIDATOR);
  return new Map(validators.map((actor) => [toHex(actor.address), actor]));
}

import {
  activeValidators,
  MAX_VALIDATORS,
  type ValidatorSet,
  type VoteWeight,
  validatorSet,
} from '../consensus/validators.ts';
import { VOTE_WEIGHT } from '../consensus/voting-rules.ts';
import { DEFAULT_ADDRESS_PREFIX } from '../encoding/address-text.ts';
import { formatAmount } from '../encoding/amounts.ts';
import { toHex } from '../encoding/hex.ts';
import { MAX_TRANSACTION_BYTES } from '../encoding/sizes.ts';
import { DEFAULT_TOKEN } from '../encoding/token-name.ts';
import { isProtocolState, listFeatures, protocolVersion } from '../governance/protocol-state.ts';
import type { IbcEntry } from '../ibc/entries.ts';
import type { Account } from '../state/account.ts';
import {
  ACTOR_APP,
  ACTOR_FISHERMAN,
  ACTOR_GATEWAY,
  ACTOR_SERVICER,
  ACTOR_VALIDATOR,
  type Actor,
} from '../state/actor.ts';
import { actorOptionsJson } from '../state/actor-options.ts';
import type { Profile } from '../state/delegation/profile.ts';
import type { Weight } from '../state/epoch.ts';
import type { Group } from '../state/groups/group.ts';
import { policyJson } from '../state/groups/group-json.ts';
import {
  POOL_APP_STAKE,
  POOL_FISHERMAN_STAKE,
  POOL_GATEWAY_STAKE,
  POOL_SERVICER_STAKE,
  POOL_VALIDATOR_STAKE,
} from '../state/pools.ts';
import { pricesJson } from '../state/record-json.ts';
import { type ReportCards, withoutExpiries } from '../state/relays/report-cards.ts';
import type { Service } from '../state/relays/service.ts';

/** Bytes reserved for a header: a fixed part, and a part of the QC for each validator. */
export const HEADER_BYTES = 2_048;
export const HEADER_BYTES_PER_VALIDATOR = 120;

/** The pool that holds the stakes of each actor type. */
export const STAKE_POOLS: ReadonlyMap<number, Uint8Array> = new Map([
  [ACTOR_APP, POOL_APP_STAKE],
  [ACTOR_SERVICER, POOL_SERVICER_STAKE],
  [ACTOR_FISHERMAN, POOL_FISHERMAN_STAKE],
  [ACTOR_VALIDATOR, POOL_VALIDATOR_STAKE],
  [ACTOR_GATEWAY, POOL_GATEWAY_STAKE],
]);

/** How the leader of a round is found. */
export type LeaderElection = 'round_robin' | 'sortition';

/** An account's part of a validator's delegated tokens. */
export interface GenesisDelegation {
  readonly delegator: Uint8Array;
  readonly validator: Uint8Array;
  readonly shares: bigint;
}

/** The lists of a genesis file that its state file can continue. */
export interface GenesisLists {
  /** By ascending address. */
  accounts: Account[];
  applications: Actor[];
  servicers: Actor[];
  fishermen: Actor[];
  /** This list and the next two are empty in protocol version 1. */
  gateways: Actor[];
  /** By ascending ID. The file holds neither their terms nor `paid`. */
  services: Service[];
  /** By ascending address. */
  reportCards: ReportCards[];
  /** By ascending address, and without proposals. This list and the next are empty before protocol version 4. */
  groups: Group[];
  /** By ascending trie and key. */
  ibcState: IbcEntry[];
  /** By ascending delegator and validator. Empty before protocol version 5. */
  delegations: GenesisDelegation[];
}

export const NO_LISTS: GenesisLists = joinLists([]);

/**
 * What every actor of a node gets of the genesis file. It lacks the lists that can be longest. The client libraries
 * export this type, so its fields keep their released names, such as `blockInterval_ms`.
 */
export interface Genesis extends Omit<GenesisLists, 'accounts' | 'ibcState' | 'delegations'> {
  /** `chain_id` in the file. */
  networkId: string;
  /** The prefix of the network's Bech32 addresses. */
  addressPrefix: string;
  /** The name of the network's own token, such as POKT. */
  token: string;
  /** Timestamp of block 0. */
  genesisTime_ms: bigint;
  maxBlockBytes: number;
  /** Time between blocks while there are transactions. */
  blockInterval_ms: number;
  /** Time between blocks while there are none. */
  emptyBlockInterval_ms: number;
  /** How far ahead a transaction's last valid height may lie; replays are remembered for as long. */
  txWindowBlocks: number;
  /** Admits transactions of the earlier client, which are bound to no network and no height. */
  allowV1Transactions: boolean;
  voteWeight: VoteWeight;
  leaderElection: LeaderElection;
  /** True where relays are part of the network from its beginning. */
  hasRelays: boolean;
  /** Every pool of such a network, in the order of pools.ts. */
  pools: Account[];
  validators: Actor[];
  /** Of the validators that have one. This list and the next are empty before protocol version 5. */
  profiles: Profile[];
  /** The uPOKT that are delegated to each validator, by ascending address and without zeros. */
  delegatedTokens: Weight[];
  /** Identifies the file that continues the lists; null if there is none. The hash is in hex. */
  stateFile: { readonly sha256: string; readonly bytes: number } | null;
  /** Every parameter, sorted by name, followed by the protocol version and features if the version is above 1. */
  params: ReadonlyMap<string, string>;
}

/** Everything in a genesis file. */
export interface FullGenesis extends Genesis, GenesisLists {}

export function joinLists(parts: readonly GenesisLists[]): GenesisLists {
  return {
    accounts: parts.flatMap((part) => part.accounts),
    applications: parts.flatMap((part) => part.applications),
    servicers: parts.flatMap((part) => part.servicers),
    fishermen: parts.flatMap((part) => part.fishermen),
    gateways: parts.flatMap((part) => part.gateways),
    services: parts.flatMap((part) => part.services),
    reportCards: parts.flatMap((part) => part.reportCards),
    groups: parts.flatMap((part) => part.groups),
    ibcState: parts.flatMap((part) => part.ibcState),
    delegations: parts.flatMap((part) => part.delegations),
  };
}

/** The largest validator set whose certificate fits into a block of this network. */
export function maxValidators({ maxBlockBytes }: Pick<Genesis, 'maxBlockBytes'>): number {
  const room = maxBlockBytes - MAX_TRANSACTION_BYTES - HEADER_BYTES;
  return Math.min(MAX_VALIDATORS, Math.floor(room / HEADER_BYTES_PER_VALIDATOR));
}

/** The validator set of height 1. */
export function genesisValidators(genesis: Genesis): ValidatorSet {
  return validatorSet(
    activeValidators(genesis.validators, genesis.voteWeight, maxValidators(genesis), genesis.delegatedTokens),
  );
}

/** The canonical genesis file: all defaults written out, a fixed order, and the time in ISO 8601. */
export function genesisJson(genesis: FullGenesis): string {
  return `${JSON.stringify(genesisObject(genesis), null, 2)}\n`;
}

/** The content of `genesisJson`. */
export function genesisObject(genesis: FullGenesis): object {
  const version = protocolVersion(genesis.params);
  const features = listFeatures(genesis.params).map(({ name }) => name);
  const { accounts, applications, ...otherLists } = listsJson(genesis);
  return {
    genesis_time: new Date(Number(genesis.genesisTime_ms)).toISOString(),
    chain_id: genesis.networkId,
    max_block_bytes: genesis.maxBlockBytes,
    block_interval_ms: genesis.blockInterval_ms,
    empty_block_interval_ms: genesis.emptyBlockInterval_ms,
    tx_window_blocks: genesis.txWindowBlocks,
    allow_v1_transactions: genesis.allowV1Transactions,
    // Omitted at their defaults, so that the genesis hashes of older networks do not change.
    ...(genesis.addressPrefix === DEFAULT_ADDRESS_PREFIX ? {} : { address_prefix: genesis.addressPrefix }),
    ...(genesis.token === DEFAULT_TOKEN ? {} : { token: genesis.token }),
    ...(genesis.voteWeight === 'validator' ? {} : { vote_weight: genesis.voteWeight }),
    ...(genesis.leaderElection === 'round_robin' ? {} : { leader_election: genesis.leaderElection }),
    ...(genesis.hasRelays ? { relays_from_height: 0 } : {}),
    ...(version === 1 ? {} : { protocol_version: version }),
    ...(features.length === 0 ? {} : { features }),
    pools: genesis.pools.map(accountJson),
    accounts,
    applications,
    validators: validatorsJson(genesis),
    ...otherLists,
    ...(genesis.stateFile && { state_file: { sha256: genesis.stateFile.sha256, bytes: genesis.stateFile.bytes } }),
    // The vote weight has its own key in every protocol version.
    params: Object.fromEntries([...genesis.params].filter(([name]) => !isProtocolState(name) && name !== VOTE_WEIGHT)),
  };
}

/** The lists under their keys in the file. */
export function listsJson(lists: GenesisLists): Record<string, readonly unknown[]> {
  return {
    accounts: lists.accounts.map(accountJson),
    applications: lists.applications.map(actorJson),
    servicers: lists.servicers.map(actorJson),
    fishermen: lists.fishermen.map(actorJson),
    ...unlessEmpty('gateways', lists.gateways.map(actorJson)),
    ...unlessEmpty('services', lists.services.map(serviceEntry)),
    ...unlessEmpty(
      'report_cards',
      lists.reportCards.map(({ servicer, cards }) => ({
        servicer: toHex(servicer),
        // Sessions are numbered from 0 again, so reports get a new expiry.
        cards: cards.map(withoutExpiries),
      })),
    ),
    ...unlessEmpty(
      'groups',
      lists.groups.map(({ address, policy }) => ({ address: toHex(address), ...policyJson(policy) })),
    ),
    ...unlessEmpty(
      'ibc_state',
      lists.ibcState.map(({ tree, key, value }) => ({ tree, key, value: toHex(value) })),
    ),
    ...unlessEmpty('delegations', lists.delegations.map(delegationJson)),
  };
}

/** Lists that version 1 lacks are omitted while empty, so that its genesis hashes do not change. */
function unlessEmpty(key: string, list: readonly unknown[]): object {
  return list.length === 0 ? {} : { [key]: list };
}

function serviceEntry({ id, name, owner, now, average }: Service) {
  return {
    id,
    ...(owner === null ? {} : { name, owner: toHex(owner) }),
    ...pricesJson(now),
    ...(now.target === null ? {} : { target: toHex(now.target) }),
    average_relays: average.toString(),
  };
}

function validatorsJson({ validators, profiles, delegatedTokens }: Genesis): object[] {
  const named = new Map(
    profiles.map(({ validator, name, website, commission }) => [
      toHex(validator),
      { profile: { name, website, commission } },
    ]),
  );
  const tokens = new Map(
    delegatedTokens.map(({ address, weight }) => [toHex(address), { delegated_tokens: formatAmount(weight) }]),
  );
  return validators
    .map(actorJson)
    .map((entry) => ({ ...entry, ...named.get(entry.address), ...tokens.get(entry.address) }));
}

function delegationJson({ delegator, validator, shares }: GenesisDelegation): object {
  return { delegator: toHex(delegator), validator: toHex(validator), shares: formatAmount(shares) };
}

function accountJson({ address, amount }: Account) {
  return { address: toHex(address), amount: formatAmount(amount) };
}

function actorJson(actor: Actor) {
  return {
    actor_type: actor.type,
    address: toHex(actor.address),
    public_key: toHex(actor.publicKey),
    chains: actor.chains,
    service_url: actor.serviceUrl,
    staked_amount: formatAmount(actor.stakedAmount),
    paused_height: Number(actor.pausedHeight),
    unstaking_height: Number(actor.unstakingHeight),
    output: toHex(actor.output),
    ...unlessEmpty('gateways', actor.gateways.map(toHex)),
    ...actorOptionsJson(actor),
  };
}

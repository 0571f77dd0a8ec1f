import { randomBytes } from 'node:crypto';
import { addressOf } from '#chain/encoding/address.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { genesisJson } from '#chain/genesis/genesis.ts';
import { hasRule, LATEST_VERSION } from '#chain/governance/versions.ts';
import { SHARES_PER_UPOKT } from '#chain/state/delegation/shares.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import { parseGenesisFile } from './genesis-file.ts';

/** The keys and genesis of a development network, on one machine or in Kubernetes. */

/** The default minimum stake of a validator. */
const MINIMUM_STAKE_UPOKT = 15_000_000_000n;
/** 100 million POKT, more than any test spends. */
const BALANCE_UPOKT = '100000000000000';
/** uPOKT: 1,500,000 and 15,000 POKT. */
const APPLICATION_STAKE = '1500000000000';
const SERVICER_STAKE = '15000000000';
/** For the fees of claims and proofs. */
const FEE_FUNDS = '1000000000';

/**
 * Overrides of the default parameters. Chaos, tests and users stop nodes for minutes, so downtime is tolerated. Waiting
 * periods are short, so that unstaking and relays can be tried without waiting for hours.
 */
const PARAMS = {
  validator_maximum_missed_blocks: '1000',
  validator_unstaking_blocks: '20',
  app_unstaking_blocks: '30',
  servicer_unstaking_blocks: '30',
  blocks_per_session: '10',
  session_grace: '1',
  claim_window_open_offset: '1',
  claim_window_close_offset: '4',
  proof_window_open_offset: '2',
  proof_window_close_offset: '4',
} as const;
const V2_PARAMS = {
  target_num_relays: '1000',
  fisherman_unstaking_blocks: '30',
  gateway_unstaking_blocks: '30',
} as const;
/** A new validator leads within a minute. Such short epochs are not safe on an open network. */
const V5_PARAMS = {
  validator_epoch_blocks: '20',
  commission_delay_blocks: '20',
  referendum_blocks: '60',
  referendum_delay_blocks: '5',
} as const;
/** In basis points. */
const COMMISSION = 1_000;
/** Small beside a validator's stake, so that any one of four can still fail. */
const DELEGATION_UPOKT = 1_000_000_000n;
/** Claim and proof fees are minimal, so that a single relay is worth claiming. */
const RELAY_PARAMS = { message_claim_fee: '1', message_proof_fee: '1' } as const;

export interface DevnetKey {
  readonly seed: Uint8Array;
  /** In hex, like the address. */
  readonly publicKey: string;
  readonly address: string;
}

/** A validator or servicer, and the `host:port` at which it is reached. */
interface Endpoint {
  readonly publicKey: string;
  readonly serviceUrl: string;
}

/** The actors that are staked for `services`. The application and the fisherman are public keys. */
export interface DevnetRelays {
  readonly services: readonly string[];
  readonly application: string;
  readonly servicers: readonly Endpoint[];
  readonly fisherman?: string | undefined;
}

export interface DevnetPlan {
  readonly chainId: string;
  readonly validators: readonly Endpoint[];
  /** Default: the minimum. */
  readonly validatorStake?: bigint;
  /** The address that owns every parameter. It is funded. Protocol version 1 has no owner. */
  readonly owner?: string | undefined;
  /** From protocol version 5 on, gives the validators profiles, and this address a delegation to the first. */
  readonly delegator?: string | undefined;
  /** Other addresses to fund. */
  readonly funded: readonly string[];
  readonly relays?: DevnetRelays | undefined;
  /** Default: the latest protocol version. */
  readonly version?: number;
  readonly entries?: Readonly<Record<string, unknown>> | undefined;
}

export function newDevnetKey(): DevnetKey {
  const seed = Uint8Array.from(randomBytes(32));
  const publicKey = toHex(publicKeyOf(seed));
  return { seed, publicKey, address: addressOfHex(publicKey) };
}

/** Returns why a parsed JSON value cannot be used as `entries`, or null if it can. */
export function findEntriesProblem(entries: unknown): string | null {
  if (typeof entries !== 'object' || entries === null || Array.isArray(entries)) return 'is not a JSON object';
  const own = ['chain_id', 'validators', 'accounts'].find((key) => Object.hasOwn(entries, key));
  return own === undefined ? null : `sets ${own}, which a development network generates itself`;
}

/**
 * The text of the genesis file. `plan.entries` override its defaults.
 * @param source the origin of those entries, for error messages
 * @throws GENESIS_INVALID, GENESIS_DUPLICATE_ADDRESS
 */
export function devnetGenesis(plan: DevnetPlan, source = 'genesis'): string {
  const { owner, entries = {}, validatorStake = MINIMUM_STAKE_UPOKT } = plan;
  const { accounts = [], params, ...staked } = plan.relays ? relayEntries(plan.relays) : {};
  const funded = [...plan.funded, ...(owner === undefined ? [] : [owner])];
  const version = plan.version ?? LATEST_VERSION;
  const effectiveVersion = Number(entries.protocol_version ?? version);
  const validators = plan.validators.map((one) => genesisActor(one.publicKey, one.serviceUrl, String(validatorStake)));
  const file = {
    genesis_time: new Date().toISOString(),
    chain_id: plan.chainId,
    ...staked,
    accounts: [...funded.map((address) => ({ address, amount: BALANCE_UPOKT })), ...accounts],
    validators,
    ...(plan.delegator && hasRule(effectiveVersion, 'delegation') && delegationEntries(plan, validators)),
    relays_from_height: 0,
    vote_weight: 'stake',
    protocol_version: version,
    ...(owner && { pools: [{ address: toHex(POOL_DAO), amount: BALANCE_UPOKT }] }),
    ...entries,
    params: {
      ...PARAMS,
      ...(owner && { ...V2_PARAMS, acl_owner: owner }),
      ...(hasRule(effectiveVersion, 'epochs') && V5_PARAMS),
      ...params,
      ...(entries.params as object | undefined),
    },
  };
  // Parsing validates the entries, and serializing writes out every default.
  return genesisJson(parseGenesisFile(JSON.stringify(file), source));
}

function delegationEntries({ delegator, validators }: DevnetPlan, actors: readonly object[]): object {
  const validator = addressOfHex(validators[0]!.publicKey);
  return {
    validators: actors.map((actor, index) => ({
      ...actor,
      profile: { name: `Node ${index + 1}`, website: '', commission: COMMISSION },
      ...(index === 0 && { delegated_tokens: String(DELEGATION_UPOKT) }),
    })),
    delegations: [{ delegator, validator, shares: String(DELEGATION_UPOKT * SHARES_PER_UPOKT) }],
  };
}

function relayEntries({ services: chains, application, servicers, fisherman }: DevnetRelays) {
  // The chain requires a service URL, although nothing connects to a fisherman.
  const fishermen = fisherman === undefined ? [] : [{ publicKey: fisherman, serviceUrl: '127.0.0.1:1' }];
  const staked = (one: Endpoint) => ({ ...genesisActor(one.publicKey, one.serviceUrl, SERVICER_STAKE), chains });
  return {
    applications: [{ ...genesisActor(application, undefined, APPLICATION_STAKE), chains }],
    servicers: servicers.map(staked),
    fishermen: fishermen.map(staked),
    accounts: [...servicers, ...fishermen].map((one) => ({ address: addressOfHex(one.publicKey), amount: FEE_FUNDS })),
    params: { ...RELAY_PARAMS, ...(fisherman && { fisherman_allow_list: addressOfHex(fisherman) }) },
  };
}

/** A genesis entry for an actor that is its own output address. @param publicKey 64 hex digits */
export function genesisActor(publicKey: string, serviceUrl: string | undefined, stake: string): object {
  const address = addressOfHex(publicKey);
  return { address, public_key: publicKey, service_url: serviceUrl, staked_amount: stake, output: address };
}

function addressOfHex(publicKey: string): string {
  return toHex(addressOf(fromHex(publicKey)));
}

import type * as z from 'zod';
import { CodedError } from '#runtime/errors.ts';
import { findOversizedTerms } from '../activation/conditions.ts';
import { MAX_VALIDATORS, type VoteWeight } from '../consensus/validators.ts';
import {
  allowListInForce,
  initialVotingEntries,
  isPermitted,
  VALIDATOR_ALLOW_LIST,
  VOTE_WEIGHT,
} from '../consensus/voting-rules.ts';
import { MAX_AMOUNT } from '../encoding/amounts.ts';
import { compareBytes, equalBytes, fromHex, toHex } from '../encoding/hex.ts';
import { MAX_TRANSACTION_BYTES } from '../encoding/sizes.ts';
import { checkNetworkParams } from '../governance/param-checks.ts';
import {
  featureEntry,
  hasFeature,
  type Params,
  PROTOCOL_VERSION,
  protocolVersion,
} from '../governance/protocol-state.ts';
import { hasRule } from '../governance/versions.ts';
import { findIbcObstacle } from '../ibc/ibc-feature.ts';
import { readRelayRules } from '../relays/relay-rules.ts';
import { type Account, sumAmounts } from '../state/account.ts';
import { type Actor, isActive } from '../state/actor.ts';
import { actorOptionsJson } from '../state/actor-options.ts';
import { isGroupAddress } from '../state/groups/group.ts';
import {
  ACL_OWNER,
  DEFAULT_OWNER,
  DEFAULT_PARAMS,
  IBC_PARAMS,
  isOwnerParam,
  laterParams,
  paramSince,
  RELAY_PARAMS,
  V2_PARAMS,
} from '../state/params.ts';
import {
  ALL_POOLS,
  IBC_POOLS,
  isAnyPoolAddress,
  POOL_IBC_ESCROW,
  POOLS,
  type Pool,
  RELAY_POOLS,
} from '../state/pools.ts';
import { REFERENDUM_ADDRESS } from '../state/referenda/referendum.ts';
import {
  type FullGenesis,
  type Genesis,
  type GenesisLists,
  genesisObject,
  HEADER_BYTES,
  HEADER_BYTES_PER_VALIDATOR,
} from './genesis.ts';
import { GenesisBonds } from './genesis-bonds.ts';
import { type GenesisFile, genesisSchema, listsSchema } from './genesis-schema.ts';

/** A genesis of a million accounts has about 100 MB. Larger states go into a state file. */
const MAX_GENESIS_CHARACTERS = 128 * 1024 * 1024;

/**
 * Parses and checks a genesis file. Each error names the entry and the fix.
 * @throws GENESIS_INVALID, GENESIS_DUPLICATE_ADDRESS, UTILITY_PARAM_INVALID, RELAY_PARAMS_INVALID
 */
export function parseGenesis(text: string): FullGenesis {
  const genesis = toGenesis(check(genesisSchema, parseJson(text)));
  const bonds = new GenesisBonds(genesis);
  bonds.add(genesis.delegations);
  if (genesis.stateFile === null) bonds.finish();
  return genesis;
}

/**
 * Validates and sorts a parsed file, and adds the parameters that it lacks. Its delegations may be incomplete.
 * @throws as `parseGenesis`
 */
export function normalizeGenesis(genesis: FullGenesis): FullGenesis {
  return toGenesis(check(genesisSchema, genesisObject(genesis)));
}

/** Checks each entry of a part of a state file. @throws GENESIS_INVALID */
export function parseGenesisLists(json: object): GenesisLists {
  return listsOf(check(listsSchema, json));
}

/** Like `parseGenesis`, but without accounts, delegations and IBC state. Checking a million accounts takes seconds. */
export function parseGenesisWithoutAccounts(text: string): Genesis {
  const json = parseJson(text);
  const hasAccounts = Array.isArray(valueAt(json, ['accounts']));
  const file = check(genesisSchema, hasAccounts ? { ...(json as object), accounts: [], delegations: [] } : json);
  const { accounts: _accounts, ibcState: _ibcState, delegations: _delegations, ...genesis } = toGenesis(file);
  return genesis;
}

function toGenesis(file: GenesisFile): FullGenesis {
  const hasRelays = file.relays_from_height !== undefined || file.protocol_version > 1;
  if (file.protocol_version === 1) requireV1State(file);
  if (!hasRule(file.protocol_version, 'exportedGenesis')) requireV3State(file);
  if (!hasRule(file.protocol_version, 'delegation')) requireV4State(file);
  const genesis: FullGenesis = {
    networkId: file.chain_id,
    addressPrefix: file.address_prefix,
    token: file.token,
    genesisTime_ms: file.genesis_time,
    maxBlockBytes: file.max_block_bytes,
    blockInterval_ms: file.block_interval_ms,
    emptyBlockInterval_ms: file.empty_block_interval_ms,
    txWindowBlocks: file.tx_window_blocks,
    allowV1Transactions: file.allow_v1_transactions,
    voteWeight: voteWeightOf(file),
    leaderElection: file.leader_election,
    hasRelays,
    ...listsOf(file),
    accounts: sortedAccounts(file.accounts),
    pools: allPools(file, hasRelays),
    delegations: file.delegations.toSorted(
      (a, b) => compareBytes(a.delegator, b.delegator) || compareBytes(a.validator, b.validator),
    ),
    ...validatorsOf(file),
    stateFile: file.state_file ?? null,
    params: file.protocol_version === 1 ? v1Params(file, hasRelays ? RELAY_PARAMS : DEFAULT_PARAMS) : v2Params(file),
  };
  checkWhole(genesis);
  return genesis;
}

function validatorsOf({ validators }: GenesisFile): Pick<Genesis, 'validators' | 'profiles' | 'delegatedTokens'> {
  return {
    validators: validators.map(({ profile: _profile, delegatedTokens: _tokens, ...actor }) => actor),
    profiles: validators.flatMap(({ address, profile }) =>
      profile ? { validator: address, ...profile, pending: null } : [],
    ),
    delegatedTokens: validators
      .flatMap(({ address, delegatedTokens: weight }) => (weight > 0n ? { address, weight } : []))
      .sort((a, b) => compareBytes(a.address, b.address)),
  };
}

function listsOf(file: z.output<typeof listsSchema>): GenesisLists {
  const { accounts, applications, servicers, fishermen, gateways, services, groups, delegations } = file;
  const [reportCards, ibcState] = [file.report_cards, file.ibc_state];
  return {
    accounts,
    applications,
    servicers,
    fishermen,
    gateways,
    services,
    reportCards,
    groups,
    ibcState,
    delegations,
  };
}

function parseJson(text: string): unknown {
  if (text.length > MAX_GENESIS_CHARACTERS) {
    throw invalid('(file)', `${text.length} characters`, `expected at most ${MAX_GENESIS_CHARACTERS} characters`);
  }
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw invalid('(file)', '', `expected valid JSON: ${(cause as Error).message}`, { cause });
  }
}

function check<T>(schema: z.ZodType<T>, json: unknown): T {
  const result = schema.safeParse(json);
  if (result.success) return result.data;
  const issue = result.error.issues[0]!;
  if (issue.code === 'unrecognized_keys') {
    const path = [...issue.path, issue.keys[0]!];
    throw invalid(pathText(path), valueAt(json, path), 'remove it: unknown key');
  }
  const value = valueAt(json, issue.path);
  const fix = value === undefined ? `it is missing: ${issue.message}` : issue.message;
  throw invalid(pathText(issue.path), value, fix);
}

/** The checks that span several entries. */
function checkWhole(genesis: FullGenesis): void {
  for (const name of ['accounts', 'applications', 'validators', 'servicers', 'fishermen', 'gateways'] as const) {
    checkDuplicates(name, genesis[name]);
  }
  const { maxBlockBytes, validators } = genesis;
  // An export has all staked validators. As on its old chain, the set holds the largest stakes that fit.
  const signers = hasRule(protocolVersion(genesis.params), 'exportedGenesis') ? 1 : validators.length;
  const needed = MAX_TRANSACTION_BYTES + HEADER_BYTES + HEADER_BYTES_PER_VALIDATOR * signers;
  if (maxBlockBytes < needed) {
    throw invalid(
      'max_block_bytes',
      maxBlockBytes,
      `expected at least ${needed}: a block must fit a header and the largest transaction`,
    );
  }
  if (genesis.emptyBlockInterval_ms < genesis.blockInterval_ms) {
    const fix = `expected at least block_interval_ms (${genesis.blockInterval_ms})`;
    throw invalid('empty_block_interval_ms', genesis.emptyBlockInterval_ms, fix);
  }
  const active = validators.filter(isActive);
  if (active.length === 0) throw invalid('validators', 'all paused', 'expected at least one with paused_height -1');
  const unlisted = active.find(({ address }) => !isPermitted(allowListInForce(genesis.params), address));
  if (unlisted !== undefined) {
    throw invalid('validators', toHex(unlisted.address), `add it to params.${VALIDATOR_ALLOW_LIST}, or pause it`);
  }
  if (genesis.voteWeight === 'stake' && active.every(({ stakedAmount }) => stakedAmount === 0n)) {
    throw invalid(
      'validators',
      '0 uPOKT staked',
      'set a stake above 0: with vote_weight "stake", no validator would have voting power',
    );
  }
  checkNetworkParams(genesis.params, genesis.hasRelays);
  if (genesis.hasRelays) checkTermSizes(genesis.params);
  const obstacle = hasFeature(genesis.params, 'ibc') ? findIbcObstacle(genesis) : null;
  if (obstacle !== null) throw invalid('features', 'ibc', obstacle);
  checkOwners(genesis);
  checkSupply(genesis);
}

/** Groups exist from protocol version 4, and so does the rule that an owner is never a pool or a missing group. */
function checkOwners({ params, groups }: Genesis): void {
  if (!hasRule(protocolVersion(params), 'groups')) {
    if (groups.length > 0) throw invalid('groups', `${groups.length} entries`, NOT_V4);
    return;
  }
  const defined = new Set(groups.map(({ address }) => toHex(address)));
  if (hasRule(protocolVersion(params), 'referenda')) {
    const referendum = toHex(REFERENDUM_ADDRESS);
    if (defined.has(referendum)) throw invalid('groups', referendum, 'remove it: this is the referendum address');
    defined.add(referendum);
  }
  for (const [name, owner] of [...params].filter(([name]) => isOwnerParam(name))) {
    if (isAnyPoolAddress(owner)) throw invalid(`params.${name}`, owner, 'expected a key or a group, not a pool');
    if (isGroupAddress(fromHex(owner)) && !defined.has(owner)) {
      throw invalid(`params.${name}`, owner, 'add this group to "groups", or name another owner');
    }
  }
}

function checkTermSizes(params: Params): void {
  const rules = readRelayRules(params, 0n);
  const fix = hasRule(rules.version, 'services') ? findOversizedTerms(rules) : null;
  if (fix !== null) throw invalid('params.blocks_per_session', params.get('blocks_per_session'), fix);
}

/** Bounding the supply bounds every balance. Stakes are counted in the pools. */
function checkSupply(genesis: FullGenesis): void {
  const supply = sumAmounts(genesis.accounts) + sumAmounts(genesis.pools);
  if (supply <= MAX_AMOUNT) return;
  throw invalid('(file)', String(supply), `expected amounts and stakes whose sum is at most ${MAX_AMOUNT}`);
}

function checkDuplicates(list: string, entries: readonly { address: Uint8Array }[]): void {
  const seen = new Set<string>();
  for (const { address } of entries) {
    const hex = toHex(address);
    if (seen.has(hex)) {
      throw new CodedError(
        'GENESIS_DUPLICATE_ADDRESS',
        `genesis: ${list} has the address ${hex} twice: keep one entry`,
        {
          list,
          address: hex,
        },
      );
    }
    seen.add(hex);
  }
}

function sortedAccounts(accounts: Account[]): Account[] {
  return [...accounts].sort((a, b) => compareBytes(a.address, b.address));
}

const NO_RELAYS = 'add "relays_from_height": 0 to the file, or remove it: it exists only on networks with relays';

const NOT_V2 = 'add "protocol_version": 2 to the file, or remove it: it exists only from protocol version 2';

const NOT_V4 = 'remove it, or set protocol_version to 4';
const NOT_V5 = 'remove it, or set protocol_version to 5';
const NO_IBC = 'add "ibc" to "features", or remove it: it exists only on networks with IBC';

function requireV1State(file: GenesisFile): void {
  const paused = file.validators.findIndex((actor) => !isActive(actor));
  if (paused >= 0) {
    const fix = 'expected -1: genesis validators cannot be paused in protocol version 1';
    throw invalid(`validators[${paused}].paused_height`, Number(file.validators[paused]!.pausedHeight), fix);
  }
  for (const name of ['gateways', 'services', 'report_cards'] as const) {
    if (file[name].length > 0) throw invalid(name, `${file[name].length} entries`, NOT_V2);
  }
  for (const name of ['applications', 'servicers', 'fishermen'] as const) {
    for (const [index, actor] of file[name].entries()) {
      const [key] = Object.keys({ ...actorOptionsJson(actor), ...(actor.gateways.length > 0 ? { gateways: 0 } : {}) });
      if (key !== undefined) throw invalid(`${name}[${index}].${key}`, 'set', NOT_V2);
    }
  }
}

function requireV3State(file: GenesisFile): void {
  const { length } = file.validators;
  if (length > MAX_VALIDATORS)
    throw invalid('validators', `${length} entries`, `expected at most ${MAX_VALIDATORS} validators`);
  if (file.ibc_state.length > 0) throw invalid('ibc_state', `${file.ibc_state.length} entries`, NOT_V4);
  if (file.state_file !== undefined) throw invalid('state_file', file.state_file, NOT_V4);
  if (hasEscrow(file)) throw invalid('pools', 'IbcEscrow', NOT_V4);
}

function requireV4State({ validators, delegations }: GenesisFile): void {
  const named = validators.findIndex(({ profile }) => profile !== undefined);
  if (named >= 0) throw invalid(`validators[${named}].profile`, 'set', NOT_V5);
  if (delegations.length > 0) throw invalid('delegations', `${delegations.length} entries`, NOT_V5);
}

/** The pool marks a network that has had IBC. Its parameters and state stay while the feature is off. */
function hasEscrow({ pools }: GenesisFile): boolean {
  return pools.some(({ address }) => equalBytes(address, POOL_IBC_ESCROW));
}

function v1Params({ params, features }: GenesisFile, defaults: Params): Params {
  if (features.length > 0) throw invalid('features', features, NOT_V2);
  const foreign = Object.keys(params).find((name) => !defaults.has(name));
  if (foreign !== undefined) {
    throw invalid(`params.${foreign}`, params[foreign], RELAY_PARAMS.has(foreign) ? NO_RELAYS : NOT_V2);
  }
  return new Map([...defaults].map(([name, value]) => [name, params[name] ?? value]));
}

/** From protocol version 4, the file can also give the weight as a parameter. */
function voteWeightOf({ vote_weight: weight, params }: GenesisFile): VoteWeight {
  const param = params[VOTE_WEIGHT] as VoteWeight | undefined;
  if (weight === undefined || param === undefined || weight === param) return weight ?? param ?? 'validator';
  throw invalid(`params.${VOTE_WEIGHT}`, param, `remove it: the file sets vote_weight to "${weight}"`);
}

/** An owner that the file omits is `acl_owner`. */
function v2Params(file: GenesisFile): Params {
  const { params, features, protocol_version: version } = file;
  const owner = params[ACL_OWNER] ?? DEFAULT_OWNER;
  const defaults = new Map([
    ...V2_PARAMS,
    ...laterParams(version),
    ...(features.includes('ibc') || hasEscrow(file) ? IBC_PARAMS : []),
  ]);
  const foreign = Object.keys(params).find((name) => !defaults.has(name));
  if (foreign !== undefined) {
    const since = paramSince(foreign);
    const fix = since === 'ibc' ? NO_IBC : `remove it, or set protocol_version to ${since}`;
    throw invalid(`params.${foreign}`, params[foreign], fix);
  }
  return new Map([
    ...[...defaults].map(([name, value]) => [name, params[name] ?? (isOwnerParam(name) ? owner : value)] as const),
    [PROTOCOL_VERSION, String(version)],
    ...(hasRule(version, 'governedVoting')
      ? initialVotingEntries(voteWeightOf(file), params[VALIDATOR_ALLOW_LIST])
      : []),
    ...features.map((name) => featureEntry({ name, isEnabled: true, switchHeight: null })),
  ]);
}

/** All pools. A pool that the file omits holds its actors' stakes, and one that it lists must hold at least those. */
function allPools(file: GenesisFile, hasRelays: boolean): Account[] {
  checkDuplicates('pools', file.pools);
  const stakes = new Map<string, readonly Pick<Actor, 'stakedAmount'>[]>([
    ['AppStakePool', file.applications],
    ['ServicerStakePool', file.servicers],
    ['FishermanStakePool', file.fishermen],
    ['GatewayStakePool', file.gateways],
    ['ValidatorStakePool', file.validators.map((one) => ({ stakedAmount: one.stakedAmount + one.delegatedTokens }))],
  ]);
  const pools = poolsOf(file, hasRelays);
  const foreign = file.pools.findIndex((entry) => !pools.some(({ address }) => equalBytes(entry.address, address)));
  if (foreign >= 0)
    throw invalid(`pools[${foreign}].address`, toHex(file.pools[foreign]!.address), hasRelays ? NOT_V2 : NO_RELAYS);
  return pools.map(({ name, address }) => {
    const staked = (stakes.get(name) ?? []).reduce((sum, { stakedAmount }) => sum + stakedAmount, 0n);
    const at = file.pools.findIndex((entry) => equalBytes(entry.address, address));
    const pool = file.pools[at] ?? { address, amount: staked };
    if (pool.amount >= staked) return pool;
    const fix = `expected at least ${staked}, the total staked, or omit ${name}`;
    throw invalid(`pools[${at}].amount`, String(pool.amount), fix);
  });
}

function poolsOf(file: GenesisFile, hasRelays: boolean): readonly Pool[] {
  if (file.protocol_version === 1) return hasRelays ? RELAY_POOLS : POOLS;
  return hasEscrow(file) ? IBC_POOLS : ALL_POOLS;
}

function invalid(path: string, value: unknown, fix: string, options?: ErrorOptions): CodedError {
  const shown = (JSON.stringify(value) ?? 'nothing').slice(0, 200);
  return new CodedError(
    'GENESIS_INVALID',
    `genesis: ${path} is ${shown}: ${fix}`,
    { path, value: shown, fix },
    options,
  );
}

function pathText(path: readonly PropertyKey[]): string {
  const text = path.map((key) => (typeof key === 'number' ? `[${key}]` : `.${String(key)}`)).join('');
  return text.replace(/^\./, '') || '(file)';
}

function valueAt(json: unknown, path: readonly PropertyKey[]): unknown {
  let value = json;
  for (const key of path) {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, key)) return undefined;
    value = (value as Record<PropertyKey, unknown>)[key];
  }
  return value;
}

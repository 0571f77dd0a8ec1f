import { CodedError } from '#runtime/errors.ts';
import { allowListInForce, isPermitted, VALIDATOR_ALLOW_LIST, voteWeightInForce } from '../consensus/voting-rules.ts';
import { fromHex, toHex } from '../encoding/hex.ts';
import {
  featureEntry,
  isProtocolState,
  listFeatures,
  type Params,
  PROTOCOL_VERSION,
  protocolVersion,
} from '../governance/protocol-state.ts';
import { LATEST_VERSION, RULES_SINCE } from '../governance/versions.ts';
import { isIbcEnabled } from '../ibc/ibc-feature.ts';
import { revisionOf } from '../ibc/tendermint/height.ts';
import { type Account, amountsByAddress } from '../state/account.ts';
import {
  ACTOR_APP,
  ACTOR_FISHERMAN,
  ACTOR_GATEWAY,
  ACTOR_SERVICER,
  ACTOR_VALIDATOR,
  type Actor,
  isActive,
  NO_HEIGHT,
} from '../state/actor.ts';
import type { Bond } from '../state/bond.ts';
import { commissionAt, type Profile } from '../state/delegation/profile.ts';
import type { Group } from '../state/groups/group.ts';
import { checkParamValue, splitAddresses } from '../state/param-value.ts';
import { addedByRelays, IBC_PARAMS, isOwnerParam } from '../state/params.ts';
import { POOL_IBC_ESCROW, POOL_VALIDATOR_STAKE } from '../state/pools.ts';
import type { Referendum } from '../state/referenda/referendum.ts';
import type { Claim } from '../state/relays/claim.ts';
import type { ReportCards } from '../state/relays/report-cards.ts';
import type { Service } from '../state/relays/service.ts';
import { type FullGenesis, type Genesis, STAKE_POOLS } from './genesis.ts';
import { normalizeGenesis } from './parse-genesis.ts';

/** The part of a state that a new chain can start from. */
export interface ExportedState {
  readonly timestamp_ms: bigint;
  readonly accounts: readonly Account[];
  readonly pools: readonly Account[];
  readonly actors: readonly Actor[];
  readonly params: Params;
  readonly claims: readonly Claim[];
  readonly services: readonly Service[];
  readonly reportCards: readonly ReportCards[];
  /** Absent before protocol version 4. */
  readonly groups?: readonly Group[];
  /** Absent before protocol version 5. */
  readonly holders?: HolderState;
}

/** The records of delegation and referenda, apart from the delegators. */
interface HolderState {
  /** Of the exported block. */
  readonly height: bigint;
  readonly profiles: readonly Profile[];
  readonly bonds: readonly Bond[];
  readonly referenda: readonly Referendum[];
}

export const NO_HOLDERS: HolderState = { height: 0n, profiles: [], bonds: [], referenda: [] };

export interface ExportOptions {
  readonly networkId: string;
  /** Replaces all owners. */
  readonly owner?: string | undefined;
  /** Hex addresses of the validators that are active on the new chain. All others are paused. Default: no change. */
  readonly validators?: readonly string[] | undefined;
  /** Only these hex addresses and `validators` can validate. All others are paused. Default: the list in force. */
  readonly allowList?: readonly string[] | undefined;
  /** Without `allowList`, the list is narrowed so that a validator which `validators` omits cannot return. */
  readonly excludesOmitted?: boolean;
  /** The protocol version of the new chain. Default: the latest. */
  readonly version?: number | undefined;
}

/**
 * The genesis of a new chain with the same supply. Its heights start again, so nothing may stay pending: open claims
 * return to their applications, deposits to their submitters, and unstaking actors are paid out. The caller adds the
 * IBC state, the delegators (`ExportedDelegations`), and any accounts, services and groups that it streams.
 * @param previous supplies the settings that are not state, such as the block interval
 * @throws GENESIS_INVALID, RELAY_PARAMS_INVALID
 */
export function exportGenesis(previous: Genesis, state: ExportedState, options: ExportOptions): FullGenesis {
  const { networkId, owner, validators, version = LATEST_VERSION } = options;
  requireVersion(version, state.params);
  const permitted = chooseAllowList(state, options);
  const [accounts, pools] = [amountsByAddress(state.accounts), amountsByAddress(state.pools)];
  if (hasHadIbc(state.params)) {
    requireHigherRevision(previous.networkId, networkId);
    add(pools, POOL_IBC_ESCROW, 0n);
  }
  const { height, profiles, bonds, referenda } = state.holders ?? NO_HOLDERS;
  for (const { submitter, deposit } of referenda.filter(({ result }) => result === null)) {
    add(pools, POOL_VALIDATOR_STAKE, -deposit);
    add(accounts, submitter, deposit);
  }
  const staying: Actor[] = [];
  for (const actor of refundClaims(state)) {
    if (actor.unstakingHeight === NO_HEIGHT) {
      staying.push({ ...actor, pausedHeight: actor.pausedHeight === NO_HEIGHT ? NO_HEIGHT : 0n });
    } else {
      add(pools, STAKE_POOLS.get(actor.type)!, -actor.stakedAmount);
      add(accounts, actor.output, actor.stakedAmount);
    }
  }
  const ofType = (type: number): Actor[] => staying.filter((actor) => actor.type === type);
  const servicers = new Set(ofType(ACTOR_SERVICER).map(({ address }) => toHex(address)));
  const draft: FullGenesis = {
    ...previous,
    networkId,
    genesisTime_ms: state.timestamp_ms,
    hasRelays: true,
    stateFile: null,
    ibcState: [],
    delegations: [],
    // These transactions name no network, so all that the old chain committed could be replayed on the new one.
    allowV1Transactions: false,
    voteWeight: voteWeightInForce(state.params, previous.voteWeight),
    accounts: toAccounts(accounts).filter(({ amount }) => amount > 0n),
    pools: toAccounts(pools),
    validators: validators
      ? activateOnly(ofType(ACTOR_VALIDATOR), validators)
      : pauseUnlisted(ofType(ACTOR_VALIDATOR), permitted),
    // The file keeps these two only for its validators.
    profiles: profiles.map((one) => ({ ...one, commission: commissionAt(one, height + 1n), pending: null })),
    delegatedTokens: bonds.flatMap(({ validator: address, tokens: weight, shares }) =>
      shares > 0n ? { address, weight } : [],
    ),
    applications: ofType(ACTOR_APP),
    servicers: ofType(ACTOR_SERVICER),
    fishermen: ofType(ACTOR_FISHERMAN),
    gateways: ofType(ACTOR_GATEWAY),
    services: [...state.services],
    reportCards: state.reportCards.filter(({ servicer }) => servicers.has(toHex(servicer))),
    // The file holds no proposals.
    groups: [...(state.groups ?? [])],
    params: new Map([
      ...exportParams(previous, state.params, owner),
      [VALIDATOR_ALLOW_LIST, permitted],
      [PROTOCOL_VERSION, String(version)],
    ]),
  };
  return normalizeGenesis(draft);
}

/** @throws GENESIS_INVALID */
function chooseAllowList(
  { params, actors }: ExportedState,
  { validators, allowList, excludesOmitted }: ExportOptions,
): string {
  if (allowList) return toAllowList([...allowList, ...(validators ?? [])]);
  // Not the pending list, which could exclude the validators that the new chain starts with.
  const inForce = allowListInForce(params);
  if (!excludesOmitted || validators === undefined) return inForce;
  const all = actors.filter(({ type }) => type === ACTOR_VALIDATOR).map(({ address }) => toHex(address));
  const omitted = new Set(all.filter((address) => !validators.includes(address)));
  if (omitted.size === 0) return inForce;
  return toAllowList([...splitAddresses(inForce).filter((address) => !omitted.has(address)), ...validators]);
}

/** True if the holder of a validator that the export left out could unpause it, or stake another. */
export function canOmittedValidatorReturn({ params, validators }: Genesis): boolean {
  const list = allowListInForce(params);
  return list === '' || validators.some((one) => !isActive(one) && isPermitted(list, one.address));
}

/** @throws GENESIS_INVALID */
function requireVersion(version: number, params: Params): void {
  const lowest = Math.max(RULES_SINCE.exportedGenesis, protocolVersion(params));
  if (version >= lowest) return;
  throw new CodedError('GENESIS_INVALID', `An export of this chain needs protocol version ${lowest} or later.`, {
    version,
  });
}

/** The parameters of IBC stay when the feature is turned off, and so does its state. */
export function hasHadIbc(params: Params): boolean {
  return [...IBC_PARAMS.keys()].some((name) => params.has(name));
}

/**
 * Heights start again, so only a higher revision keeps IBC heights rising. Otherwise a packet that has timed out by its
 * height, and was refunded, could still be received.
 * @throws GENESIS_INVALID
 */
function requireHigherRevision(oldId: string, newId: string): void {
  const revision = revisionOf(oldId);
  if (revisionOf(newId) > revision) return;
  const example = `${revision === 0n ? oldId : oldId.replace(/-\d+$/, '')}-${revision + 1n}`;
  const message = `To keep its IBC channels and vouchers, the new chain ID must end in a number above ${revision}, such as ${example}.`;
  throw new CodedError('GENESIS_INVALID', message, { chain_id: newId });
}

/** @throws GENESIS_INVALID */
function activateOnly(staked: readonly Actor[], active: readonly string[]): Actor[] {
  const unknown = active.find((address) => !staked.some((one) => toHex(one.address) === address));
  if (unknown !== undefined) {
    throw new CodedError('GENESIS_INVALID', `${unknown} is not a staked validator at this height, or is unstaking.`, {
      validator: unknown,
    });
  }
  return staked.map((one) => ({ ...one, pausedHeight: active.includes(toHex(one.address)) ? NO_HEIGHT : 0n }));
}

/** @throws GENESIS_INVALID */
function toAllowList(addresses: readonly string[]): string {
  const list = [...new Set(addresses)].sort().join(',');
  const fix = checkParamValue(VALIDATOR_ALLOW_LIST, list);
  if (fix === null) return list;
  throw new CodedError('GENESIS_INVALID', `The validator allow list is invalid: ${fix}.`);
}

function pauseUnlisted(staked: readonly Actor[], allowList: string): Actor[] {
  return staked.map((one) => (isPermitted(allowList, one.address) ? one : { ...one, pausedHeight: 0n }));
}

/** The actors, with each open claim added to its application's stake. The amount is still in the stake pool. */
function refundClaims({ actors, claims }: ExportedState): Actor[] {
  const claimed = new Map<string, bigint>();
  for (const { application, amount } of claims) add(claimed, application, amount);
  return actors.map((actor) => {
    const refund = actor.type === ACTOR_APP ? (claimed.get(toHex(actor.address)) ?? 0n) : 0n;
    return { ...actor, stakedAmount: actor.stakedAmount + refund };
  });
}

function exportParams(previous: Genesis, params: Params, owner: string | undefined): Params {
  const values = [...params, ...addedByRelays(params)].filter(([name]) => !isProtocolState(name));
  // On an unsuitable network, IBC can be on without effect. A genesis file refuses that.
  const enabled = listFeatures(params).filter(({ name, isEnabled }) =>
    name === 'ibc' ? isIbcEnabled(params, previous) : isEnabled,
  );
  return new Map([
    ...values.map(([name, value]): [string, string] => [name, isOwnerParam(name) ? (owner ?? value) : value]),
    ...enabled.map((feature) => featureEntry({ ...feature, switchHeight: null })),
  ]);
}

function add(balances: Map<string, bigint>, address: Uint8Array, amount: bigint): void {
  const key = toHex(address);
  balances.set(key, (balances.get(key) ?? 0n) + amount);
}

function toAccounts(balances: ReadonlyMap<string, bigint>): Account[] {
  return [...balances].map(([address, amount]) => ({ address: fromHex(address), amount }));
}

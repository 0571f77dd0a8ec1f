import { CodedError } from '#runtime/errors.ts';
import {
  featureEntry,
  listFeatures,
  type Params,
  PROTOCOL_VERSION,
  pendingUpgrade,
  protocolVersion,
  RELAYS_FROM,
  SKIP_UPGRADES,
  UPGRADE_V2,
  upgradeEntries,
} from '../governance/protocol-state.ts';
import { hasRule } from '../governance/versions.ts';
import { relayRulesOf } from '../relays/relay-rules.ts';
import {
  addedByRelays,
  DEFAULT_OWNER,
  decodeParam,
  IBC_PARAMS,
  isOwnerParam,
  laterParams,
  missingParams,
  V2_PARAMS,
} from '../state/params.ts';
import type { Param } from '../state/state-values.ts';
import { findOversizedTerms } from './conditions.ts';

/** The switch of a version 1 network to version 2. All its nodes have it in their configuration. */
export interface UpgradeV2 {
  readonly height: number;
  /** Hex address. It replaces the built-in default owner. */
  readonly owner: string;
}

/** The heights that come from the configuration: rule changes that the genesis file predates, and a planned stop. */
export interface Schedule {
  /** The first height with relays. */
  readonly relaysFrom: number | null;
  readonly upgradeV2?: UpgradeV2 | undefined;
  /** Heights at which whatever governance has scheduled is cancelled. */
  readonly skipUpgrades?: readonly number[] | undefined;
  /** The last block that this node commits. Unlike the others, it can differ between nodes. */
  readonly haltHeight?: number | undefined;
}

/** The keys of config.json that make a schedule. */
interface ConfiguredHeights {
  readonly relays_from_height?: number | undefined;
  readonly upgrade_v2?: UpgradeV2 | undefined;
  readonly skip_upgrades?: readonly number[] | undefined;
  readonly halt_height?: number | undefined;
}

/**
 * Checks the configured heights against the genesis file. Version 2 needs relays, so they begin with it at the latest.
 * @throws UPGRADE_CONFIG_INVALID, RELAY_PARAMS_INVALID
 */
export function scheduleOf(
  genesis: { readonly hasRelays: boolean; readonly params: Params },
  config: ConfiguredHeights,
): Schedule {
  const { relays_from_height: configured = null, upgrade_v2: upgradeV2 } = config;
  const unchecked = { skipUpgrades: config.skip_upgrades, haltHeight: config.halt_height };
  if (upgradeV2 === undefined) return { relaysFrom: configured, ...unchecked };
  const refuse = (fix: string): never => {
    throw new CodedError('UPGRADE_CONFIG_INVALID', `upgrade_v2 in config.json is invalid: ${fix}.`, { ...upgradeV2 });
  };
  if (protocolVersion(genesis.params) > 1)
    refuse('remove it, because this network began at protocol version 2 or later');
  const rules = relayRulesOf(genesis, configured ?? (genesis.hasRelays ? null : 0))!;
  if (findOversizedTerms(rules) !== null)
    refuse('remove it, because this network keeps too many sessions open for version 2');
  const { from, blocksPerSession } = rules;
  const height = BigInt(upgradeV2.height);
  if (height % blocksPerSession !== 0n) refuse(`the height must be a session start, a multiple of ${blocksPerSession}`);
  if (height < from) refuse(`the height must be at least relays_from_height, ${from}`);
  return { relaysFrom: genesis.hasRelays ? null : (configured ?? upgradeV2.height), upgradeV2, ...unchecked };
}

/**
 * The parameters that change at the start of a block, before its transactions.
 * @param parent the parameters in the state before the block
 */
export function activatedAt(parent: Params, height: bigint, schedule: Schedule): Params {
  const { relaysFrom, upgradeV2, skipUpgrades } = schedule;
  const entries: [string, string][] = [];
  if (relaysFrom === Number(height)) entries.push(...addedByRelays(parent));
  if (upgradeV2?.height === Number(height)) {
    entries.push(...addedByV2(new Map([...parent, ...entries]), upgradeV2));
    if (relaysFrom !== null) entries.push([RELAYS_FROM, String(relaysFrom)]);
  }
  entries.push(...(skipUpgrades?.includes(Number(height)) ? cancellations : activations)(parent, height));
  return new Map(entries);
}

/** Applies what governance has scheduled for a height. */
function activations(parent: Params, height: bigint): [string, string][] {
  const entries: [string, string][] = [];
  const upgrade = pendingUpgrade(parent);
  if (upgrade?.height === height) {
    entries.push([PROTOCOL_VERSION, String(upgrade.version)], ...upgradeEntries(null));
    entries.push(...missingParams(parent, laterParams(upgrade.version)));
  }
  for (const { name, isEnabled, switchHeight } of listFeatures(parent)) {
    if (switchHeight !== height) continue;
    entries.push(featureEntry({ name, isEnabled: !isEnabled, switchHeight: null }));
    if (name === 'ibc') entries.push(...missingParams(parent, IBC_PARAMS));
  }
  return entries;
}

/**
 * Cancels what governance has scheduled for a height, and records that. It cancels all of it, whether this software
 * implements it or not, so that every release computes the same state. If nothing is scheduled, the state stays as it
 * is.
 */
function cancellations(parent: Params, height: bigint): [string, string][] {
  const entries = listFeatures(parent)
    .filter(({ switchHeight }) => switchHeight === height)
    .map((feature) => featureEntry({ ...feature, switchHeight: null }));
  if (pendingUpgrade(parent)?.height === height) entries.push(...upgradeEntries(null));
  return entries.length === 0 ? [] : [...entries, [SKIP_UPGRADES, [...storedSkips(parent), height].join()]];
}

/** The heights at which a state records a cancellation, in ascending order. */
export function storedSkips(params: Params): number[] {
  return params.get(SKIP_UPGRADES)?.split(',').map(Number) ?? [];
}

/** The parameters in force in a block. @param parent the parameters in the state before the block */
export function paramsAt(parent: Params, height: bigint, schedule: Schedule): Params {
  return withChanges(parent, activatedAt(parent, height, schedule));
}

/** Returns `params` itself if there are no changes. */
export function withChanges(params: Params, changes: Params): Params {
  return changes.size === 0 ? params : new Map([...params, ...changes]);
}

/** The parameters after a block's changes to the state tries. Returns `params` itself if it changed none. */
export function paramsAfter(params: Params, values: readonly { tree: string; value: Uint8Array | null }[]): Params {
  const changed = values.flatMap(({ tree, value }) => (tree === 'params' && value !== null ? decodeParam(value) : []));
  return withChanges(params, new Map(changed.map(({ name, value }) => [name, value])));
}

/**
 * The first height with relays, or null if they have not begun.
 * @param params the entries of the parameter trie, with the height of their last change
 */
export function storedRelaysStart(params: readonly Param[]): bigint | null {
  const find = (name: string): Param | undefined => params.find((param) => param.name === name);
  if (find(PROTOCOL_VERSION) !== undefined) return BigInt(find(RELAYS_FROM)?.value ?? 0);
  // In version 1, this parameter is written only by the block that enables relays.
  return find('session_grace')?.height ?? null;
}

/** The first height whose header has a beacon proof, or null if none is scheduled. No transaction can change it. */
export function firstBeaconHeight(genesisParams: Params, upgradeV2: UpgradeV2 | undefined): bigint | null {
  if (hasRule(protocolVersion(genesisParams), 'beacon')) return 1n;
  return upgradeV2 === undefined ? null : BigInt(upgradeV2.height);
}

/** The switch that a state records, if the network has made one. */
export function storedUpgradeV2(params: Params): UpgradeV2 | undefined {
  const [height, owner] = params.get(UPGRADE_V2)?.split(':') ?? [];
  return owner === undefined ? undefined : { height: Number(height), owner };
}

function addedByV2(params: Params, upgrade: UpgradeV2): [string, string][] {
  const entries: [string, string][] = [
    [PROTOCOL_VERSION, '2'],
    [UPGRADE_V2, `${upgrade.height}:${upgrade.owner}`],
  ];
  for (const [name, defaultValue] of V2_PARAMS) {
    const value = params.get(name) ?? defaultValue;
    if (isOwnerParam(name) && value === DEFAULT_OWNER) entries.push([name, upgrade.owner]);
    else if (!params.has(name)) entries.push([name, value]);
  }
  return entries;
}

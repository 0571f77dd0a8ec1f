import { FEATURES, type FeatureName, LATEST_VERSION } from './versions.ts';

/**
 * The protocol version, the pending upgrade and the features are entries of the parameter trie that have no owner. They
 * therefore share the parameters' history, proofs, snapshots and rollback.
 */

/** Parameter values by name. */
export type Params = ReadonlyMap<string, string>;

/** Absent in version 1. */
export const PROTOCOL_VERSION = 'protocol_version';
/** The pending upgrade. Both are 0 or absent if there is none. */
const UPGRADE_VERSION = 'upgrade_version';
const UPGRADE_HEIGHT = 'upgrade_height';
/** `<height>:<owner>`, on a network that began at version 1. */
export const UPGRADE_V2 = 'upgrade_v2';
/** Recorded at that switch if the genesis file predates relays, because nothing else shows the height afterwards. */
export const RELAYS_FROM = 'relays_from_height';
/** The heights whose activations the operators have cancelled, separated by commas. Nodes that join copy it. */
export const SKIP_UPGRADES = 'skip_upgrades';
/** Followed by the name of a voting parameter: the value that has taken effect (voting-rules.ts). */
export const IN_FORCE_PREFIX = 'in_force.';
/** Followed by a feature's name. The value is `on` or `off`, with `@<height>` appended while a switch is pending. */
const FEATURE_PREFIX = 'feature.';

export const FEATURE_NAME = /^[a-z][a-z0-9_]{0,31}$/;

export interface Upgrade {
  readonly version: number;
  /** The first height of that version. */
  readonly height: bigint;
}

export interface Feature {
  readonly name: string;
  readonly isEnabled: boolean;
  /** The height at which it switches to the other state, or null. */
  readonly switchHeight: bigint | null;
}

/** A protocol version or feature that this software lacks. */
export interface Unsupported {
  /** `protocol version 3` or `feature <name>`. */
  readonly needs: string;
  /** The first height that needs it; 0 if it is already in force. */
  readonly height: bigint;
}

/** True for an entry of the parameter trie that is protocol state and not a parameter. */
export function isProtocolState(name: string): boolean {
  return (
    [PROTOCOL_VERSION, UPGRADE_VERSION, UPGRADE_HEIGHT, UPGRADE_V2, RELAYS_FROM, SKIP_UPGRADES].includes(name) ||
    name.startsWith(FEATURE_PREFIX) ||
    name.startsWith(IN_FORCE_PREFIX)
  );
}

export function protocolVersion(params: Params): number {
  return Number(params.get(PROTOCOL_VERSION) ?? 1);
}

export function pendingUpgrade(params: Params): Upgrade | null {
  const height = BigInt(params.get(UPGRADE_HEIGHT) ?? 0);
  return height === 0n ? null : { version: Number(params.get(UPGRADE_VERSION)), height };
}

export function upgradeEntries(upgrade: Upgrade | null): [string, string][] {
  return [
    [UPGRADE_VERSION, String(upgrade?.version ?? 0)],
    [UPGRADE_HEIGHT, String(upgrade?.height ?? 0)],
  ];
}

/** Every feature that governance has named, by name. */
export function listFeatures(params: Params): Feature[] {
  const keys = [...params.keys()].filter((key) => key.startsWith(FEATURE_PREFIX));
  return keys.sort().map((key) => readFeature(params, key.slice(FEATURE_PREFIX.length)));
}

export function readFeature(params: Params, name: string): Feature {
  const [target, height] = (params.get(FEATURE_PREFIX + name) ?? 'off').split('@');
  if (height === undefined) return { name, isEnabled: target === 'on', switchHeight: null };
  return { name, isEnabled: target === 'off', switchHeight: BigInt(height) };
}

export function featureEntry({ name, isEnabled, switchHeight }: Feature): [string, string] {
  if (switchHeight === null) return [FEATURE_PREFIX + name, isEnabled ? 'on' : 'off'];
  return [FEATURE_PREFIX + name, `${isEnabled ? 'off' : 'on'}@${switchHeight}`];
}

export function hasFeature(params: Params, name: FeatureName): boolean {
  return readFeature(params, name).isEnabled;
}

/**
 * The earliest version or feature, in force or scheduled, that this software lacks; null if there is none.
 * @param skipUpgrades the heights whose activations this node cancels
 */
export function findUnsupported(params: Params, skipUpgrades: readonly number[] = []): Unsupported | null {
  const found: Unsupported[] = [];
  for (const upgrade of [{ version: protocolVersion(params), height: 0n }, pendingUpgrade(params)]) {
    if (upgrade === null || upgrade.version <= LATEST_VERSION) continue;
    found.push({ needs: `protocol version ${upgrade.version}`, height: upgrade.height });
  }
  for (const { name, isEnabled, switchHeight } of listFeatures(params)) {
    const height = isEnabled ? 0n : switchHeight;
    if (height !== null && !Object.hasOwn(FEATURES, name)) found.push({ needs: `feature ${name}`, height });
  }
  found.sort((a, b) => Number(a.height - b.height));
  return found.find(({ height }) => !skipUpgrades.includes(Number(height))) ?? null;
}

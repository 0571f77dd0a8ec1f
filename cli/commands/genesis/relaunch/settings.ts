import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { note } from '#cli/terminal/terminal.ts';
import { writeConfig } from '#config/home.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import type { Settings } from '#config/launch-history.ts';
import { overrideAt, parseConfigText, readConfigText, traceConfig, valueAt } from '#config/load.ts';
import type { NodeConfig } from '#config/schema.ts';
import { findGenesisAddresses } from '../../init/genesis-addresses.ts';
import { needsSchema } from './files.ts';

/** The keys of config.json that belong to one chain. */

const HEIGHT_KEYS = ['halt_height', 'relays_from_height', 'upgrade_v2', 'skip_upgrades'];
const SCHEMA_KEY = 'database.schema';

function readConfigFile({ config }: HomeLayout): Record<string, unknown> {
  return parseConfigText(readConfigText(config), config).value as Record<string, unknown>;
}

/** What a return to the current launch must restore. */
export function chainSettings(layout: HomeLayout, config: NodeConfig): Settings {
  const file = readConfigFile(layout);
  return {
    ...Object.fromEntries(HEIGHT_KEYS.map((key) => [key, file[key] ?? null])),
    ...(needsSchema(layout, config) && { [SCHEMA_KEY]: config.database.schema }),
  };
}

export function newChainSettings(layout: HomeLayout, config: NodeConfig, networkId: string): Settings {
  const { schema } = config.database;
  // Nodes that share a server keep different schemas.
  const suffix = createHash('sha256').update(`${schema} ${networkId}`).digest('hex').slice(0, 8);
  return {
    ...Object.fromEntries(HEIGHT_KEYS.map((key) => [key, null])),
    ...(needsSchema(layout, config) && {
      [SCHEMA_KEY]: `${schema.replace(/_[0-9a-f]{8}$/, '').slice(0, 31)}_${suffix}`,
    }),
  };
}

/** What `init` took from the old genesis file follows the new one. What the operator has changed since then stays. */
export async function followGenesis(
  layout: HomeLayout,
  config: NodeConfig,
  old: Genesis,
  next: Genesis,
): Promise<Settings> {
  const home = { ...layout, validatorKey: config.signer.key_file };
  const [before, after] = [await findGenesisAddresses(home, old), await findGenesisAddresses(home, next)];
  const { p2p, output_addresses: outputs } = config;
  const hasDefaultPeers = p2p.sentries.length === 0 && isDeepStrictEqual(p2p.peers, before.peers);
  return {
    ...(hasDefaultPeers && !isDeepStrictEqual(p2p.peers, after.peers) && { 'p2p.peers': after.peers }),
    ...(after.ownAddress &&
      isDeepStrictEqual(p2p.announce, [before.ownAddress]) && { 'p2p.announce': [after.ownAddress] }),
    ...(outputs && after.output && !outputs.includes(after.output) && { output_addresses: [...outputs, after.output] }),
  };
}

/** Writes the settings that differ, and reports each. */
export function applySettings(layout: HomeLayout, settings: Settings): void {
  const file = readConfigFile(layout);
  const { overrides } = traceConfig(layout.home, process.env);
  for (const [key, value] of Object.entries(settings)) {
    const path = key.split('.');
    const variable = overrideAt(path, overrides)?.variable;
    if (variable) note(`warning: ${variable} overrides ${key}, which belongs to one chain. Unset it before the start.`);
    if (isDeepStrictEqual(valueAt(file, path) ?? null, value)) continue;
    const [outer, inner] = path as [string, string?];
    file[outer] = inner === undefined ? (value ?? undefined) : { ...(file[outer] as object), [inner]: value };
    writeConfig(layout, file);
    note(`config.json: ${key} is ${value === null ? 'removed' : `now ${JSON.stringify(value)}`}.`);
  }
}

import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeConfig } from '#config/home.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import type { NodeConfigInput } from '#config/schema.ts';

/** Replaces a home's configuration with the result of `change`. */
export function editConfig(home: HomeLayout, change: (config: NodeConfigInput) => NodeConfigInput): void {
  writeConfig(home, change(JSON.parse(readFileSync(home.config, 'utf8')) as NodeConfigInput));
}

export type ConfigChanges = Partial<NodeConfigInput>;

/** Sets these keys of a home's configuration, and keeps the other keys of their sections. */
export function setConfig(home: HomeLayout, changes: ConfigChanges): void {
  editConfig(home, (config) => {
    const merged = Object.entries(changes).map(([key, value]) => {
      const isSection = typeof value === 'object' && !Array.isArray(value);
      return [key, isSection ? { ...Reflect.get(config, key), ...value } : value];
    });
    return { ...config, ...Object.fromEntries(merged) };
  });
}

/** Overrides entries of a home's genesis file. */
export function editGenesis(home: HomeLayout, entries: object): void {
  writeFileSync(home.genesis, JSON.stringify({ ...JSON.parse(readFileSync(home.genesis, 'utf8')), ...entries }));
}

/** The entries of a home that `wipeHome` keeps. */
const KEPT = new Set(['config.json', 'genesis.json', 'keys', 'signer']);

/** Deletes everything but a stopped node's identity and safety record, so that it starts from genesis. */
export function wipeHome(home: string): void {
  for (const name of readdirSync(home)) if (!KEPT.has(name)) rmSync(join(home, name), { recursive: true });
}

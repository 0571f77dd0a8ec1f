import { readFileSync, writeFileSync } from 'node:fs';
import type { HomeLayout } from '../../actors/home-layout.ts';
import { writeConfig } from '../../config/home.ts';
import type { NodeConfigInput } from '../../config/schema.ts';

/** Replaces a home's configuration with the result of `change`. */
export function editConfig(home: HomeLayout, change: (config: NodeConfigInput) => NodeConfigInput): void {
  writeConfig(home, change(JSON.parse(readFileSync(home.config, 'utf8')) as NodeConfigInput));
}

/** Overrides entries of a home's genesis file. */
export function editGenesis(home: HomeLayout, entries: object): void {
  writeFileSync(home.genesis, JSON.stringify({ ...JSON.parse(readFileSync(home.genesis, 'utf8')), ...entries }));
}

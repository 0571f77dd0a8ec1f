/** Prints what a build makes of empty configurations, on the machine that `POTOROO_MACHINE` describes. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type * as Byron from '#config/byron.ts';
import { homeLayout } from '#config/home-layout.ts';
import type * as Ibc from '#config/ibc.ts';
import type * as Load from '#config/load.ts';
import type * as MachineDefaults from '#config/machine-defaults.ts';
import type * as Postgres from '#runtime/io/postgres/embedded/settings.ts';
import { thisMachine } from '#runtime/io/process/machine.ts';
import { importLibrary } from '../import-from.ts';
import { flatten } from './compare.ts';

/** The first argument is a package whose `imports` can be loaded. The second is an empty directory. */
const [build, home] = process.argv.slice(2) as [string, string];
const POSTGRES_VERSION = 18;

const { parseConfig } = await importLibrary<typeof Load>(build, '#config/load.ts');
const { ibcConfigSchema } = await importLibrary<typeof Ibc>(build, '#config/ibc.ts');
const { loadByronConfig } = await importLibrary<typeof Byron>(build, '#config/byron.ts');
const { serverSettings } = await importLibrary<typeof Postgres>(build, '#runtime/io/postgres/embedded/settings.ts');
// The configuration already has the memory limits. Every other function there takes a machine.
const { memoryLimits: _, ...rules } = await importLibrary<typeof MachineDefaults>(build, '#config/machine-defaults.ts');

const machine = thisMachine();
const byMachine = Object.entries(rules).map(([name, rule]) => [
  name,
  typeof rule === 'function' ? rule(machine) : rule,
]);
writeFileSync(join(home, 'config.json'), '{ "forge": {} }');
const defaults = {
  ...flatten('config ', parseConfig('{}')),
  ...flatten('ibc-config ', ibcConfigSchema.parse({ chains: {} })),
  ...flatten('byron-config ', loadByronConfig(homeLayout(home))),
  ...flatten('postgres ', serverSettings(POSTGRES_VERSION, machine)),
  ...flatten('machine ', Object.fromEntries(byMachine)),
};
console.log(JSON.stringify(defaults).replaceAll(home, 'HOME'));

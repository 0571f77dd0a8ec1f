/** Compares the defaults of the release with those of this checkout. */
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Machine } from '#runtime/io/process/machine.ts';
import { outputOf } from '#test/support/command.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import { ROOT } from '#test/support/pages.ts';
import type { FailedTest } from '../verdict.ts';
import { readActorDefaults } from './actors.ts';
import { compareDefaults, type Defaults, findUncoveredOptions, mergeCircumstances } from './compare.ts';
import { listDeclaredOptions } from './declared-options.ts';
import { readHelp, readTables } from './references.ts';

const TABLES = ['config', 'ibc-config', 'byron-config', 'chart', 'parameters'];
/** A page with fewer defaults has a format that the reader does not know. */
const MIN_PAGE_DEFAULTS = 10;
const PROGRAM_LIMIT_MS = 300_000;
/** With quicker blocks, the window of transactions would cut the lifetimes that the client chooses. */
const GENESIS = { block_interval_ms: 1_000 };

const USUAL = { address_space_gb: null, shared_memory_mb: 1_024, platform: 'linux', wasm: 'relaxed' } as const;
const MACHINES: Readonly<Record<string, Machine>> = {
  '2 cores and 4 GiB': { ...USUAL, cores: 2, memory_mb: 4_096 },
  '8 cores and 512 MiB': { ...USUAL, cores: 8, memory_mb: 512, shared_memory_mb: 64 },
  '32 cores and 64 GiB': { ...USUAL, cores: 32, memory_mb: 65_536, platform: 'darwin' },
};

/** @param workspace it has the release's compiled sources, which its checkout lacks */
export async function checkDefaults(release: string, workspace: string): Promise<FailedTest[]> {
  const home = join(workspace, 'empty-home');
  mkdirSync(home);
  const network = await TestNetwork.start(join(workspace, 'defaults-network'), { genesis: GENESIS });
  const read = async (checkout: string, compiled: string): Promise<Defaults> => ({
    ...readReferences(checkout, release),
    // What a build really does replaces what its references say of the same key.
    ...(await readConfiguration(compiled, home)),
    ...(await readActorDefaults(checkout, compiled)),
    ...(await readClient(checkout, network.node(1).rpc_url)),
  });
  try {
    const [released, current] = [await read(release, workspace), await read(ROOT, ROOT)];
    console.log(`${Object.keys(released).length} defaults of the release are compared`);
    return [
      ...compareDefaults(released, current),
      ...findUncoveredOptions(listDeclaredOptions(release), listDeclaredOptions(ROOT), current),
    ];
  } finally {
    await network.stop();
  }
}

/** A command that the release lacks is left out, because no program can rely on it. */
function readReferences(checkout: string, release: string): Defaults {
  const directory = join(checkout, 'docs', 'reference');
  const read = (page: string): string => readFileSync(join(directory, page), 'utf8');
  const released = readdirSync(join(release, 'docs', 'reference', 'cli'));
  const shared = readdirSync(join(directory, 'cli')).filter((page) => released.includes(page));
  const commands = ['cli.md', ...shared.map((page) => `cli/${page}`)];
  const pages = [
    ...TABLES.map((name) => readTables(`${name} `, read(`${name}.md`))),
    readHelp(commands.map(read).join('\n')),
  ];
  const counts = pages.map((defaults) => Object.keys(defaults).length);
  assert.ok(Math.min(...counts) >= MIN_PAGE_DEFAULTS, `The pages of ${directory} have only ${counts} defaults.`);
  return Object.assign({}, ...pages);
}

async function readConfiguration(compiled: string, home: string): Promise<Defaults> {
  const byMachine: Record<string, Defaults> = {};
  for (const [name, machine] of Object.entries(MACHINES))
    byMachine[name] = await runPrinter('configuration', [compiled, home], { POTOROO_MACHINE: JSON.stringify(machine) });
  return mergeCircumstances(byMachine);
}

async function readClient(checkout: string, nodeUrl: string): Promise<Defaults> {
  const args = [checkout, nodeUrl, ...(checkout === ROOT ? [] : ['--released'])];
  const [usual, withTransport] = await runPrinter('client', args);
  const [browser, browserWithTransport] = await runPrinter('client', [...args, '--browser']);
  return mergeCircumstances({
    usual,
    'with a transport': withTransport,
    'in a browser': browser,
    'with both': browserWithTransport,
  });
}

/** Each printer changes its whole process, or reads the machine only once. Returns its JSON. */
async function runPrinter(subject: string, args: readonly string[], variables = {}) {
  const program = fileURLToPath(new URL(`./print-${subject}.ts`, import.meta.url));
  const options = { env: { ...process.env, ...variables }, timeout: PROGRAM_LIMIT_MS };
  return JSON.parse(await outputOf([process.execPath, program, ...args], options));
}

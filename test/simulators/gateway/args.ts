import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { MAX_JOBS, oneOf, range, UsageError } from '../kit/options.ts';
import type { Range } from '../kit/wide-area.ts';
import type { RunOptions } from './batch.ts';
import { BROKEN_RULE_NAMES, BROKEN_RULES } from './broken-rules.ts';
import { CLIENT_NAMES, CLIENTS } from './clients/clients.ts';
import { DIRECT_CLIENT_NAMES, DIRECT_CLIENTS } from './direct/clients.ts';
import { SOFTWARE, SOFTWARE_NAMES } from './nodes/software.ts';
import { CHECKS } from './oracle/history.ts';
import { type Choices, dialectOf, MAX_BACKENDS, MAX_GATEWAYS, type Scenario } from './scenario.ts';
import { DIALECT_NAMES } from './world/dialects.ts';
import { FAULT_NAMES, FAULTS } from './world/faults.ts';
import { hasFullNodes, PROFILES, type Profile } from './world/settings.ts';

/** The parsed arguments of `npm run sim:gateway`. */
export interface GatewayArgs extends RunOptions {
  /** First and last. */
  readonly seeds: Range;
  readonly jobs: number;
  readonly trace: boolean;
  /** True if a violation beyond the guarantees' conditions fails the run too. */
  readonly strict: boolean;
}

const DEFAULT_SEEDS = '1..200';
const BLOCK_MS: Range = [250, 12_000];

/** @returns null if help was asked for. @throws UsageError */
export function parseGatewayArgs(args: readonly string[]): GatewayArgs | null {
  const { help: wantsHelp, trace, strict, ...values } = read(args);
  if (wantsHelp) return null;
  if (values.seed !== undefined && values.seeds !== undefined) throw new UsageError('give --seed or --seeds, not both');
  const option = <T>(name: keyof typeof values, parse: (flag: string, text: string) => T): T | undefined => {
    const text = values[name];
    return text === undefined ? undefined : parse(`--${name}`, text);
  };
  const seedFlag = values.seed === undefined ? '--seeds' : '--seed';
  const seeds = range(seedFlag, values.seed ?? values.seeds ?? DEFAULT_SEEDS, [0, Number.MAX_SAFE_INTEGER]);
  if (trace && seeds[0] !== seeds[1]) throw new UsageError('--trace needs a single --seed');
  const rules = option('rules', nameIn(BROKEN_RULE_NAMES));
  const defaults: Choices = rules === undefined ? {} : BROKEN_RULES[rules].shownBy;
  const parsed = {
    seeds,
    rules,
    profile: option('profile', nameIn(Object.keys(PROFILES) as Profile[])) ?? defaults.profile,
    chain: option('chain', nameIn(DIALECT_NAMES)) ?? defaults.chain,
    blockMs: option('block-ms', numberIn(BLOCK_MS)) ?? defaults.blockMs,
    backends: option('backends', numberIn([1, MAX_BACKENDS])) ?? defaults.backends,
    gateways: option('gateways', numberIn([1, MAX_GATEWAYS])) ?? defaults.gateways,
    faults: option('faults', namesIn(FAULT_NAMES)) ?? defaults.faults,
    clients: option('clients', namesIn([...CLIENT_NAMES, ...DIRECT_CLIENT_NAMES])) ?? defaults.clients,
    software: option('software', namesIn(SOFTWARE_NAMES)) ?? defaults.software,
    jobs: option('jobs', numberIn([1, MAX_JOBS])) ?? availableParallelism(),
    trace,
    strict: strict || values.seeds === undefined,
  };
  checkSoftware(parsed);
  return parsed;
}

/** @throws UsageError */
function checkSoftware({ profile, chain, software, clients }: Choices): void {
  if (new Set(software?.map((name) => SOFTWARE[name].network)).size > 1)
    throw new UsageError('--software must name nodes of one network');
  if (chain !== undefined && software?.some((name) => dialectOf(name) !== chain))
    throw new UsageError(`--software does not serve the chain ${chain}`);
  const needsSoftware = profile ? hasFullNodes(profile) : clients?.some((name) => name in DIRECT_CLIENTS);
  if (needsSoftware && (chain === 'unknown' || software?.length === 0))
    throw new UsageError('the profiles direct and polling need a known chain and its software');
}

function read(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      options: {
        seed: { type: 'string' },
        seeds: { type: 'string' },
        profile: { type: 'string' },
        chain: { type: 'string' },
        'block-ms': { type: 'string' },
        backends: { type: 'string' },
        gateways: { type: 'string' },
        faults: { type: 'string' },
        clients: { type: 'string' },
        software: { type: 'string' },
        rules: { type: 'string' },
        jobs: { type: 'string' },
        trace: { type: 'boolean', default: false },
        strict: { type: 'boolean', default: false },
        help: { type: 'boolean', short: 'h', default: false },
      },
    }).values;
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message : String(error));
  }
}

function numberIn(limits: Range) {
  return (flag: string, text: string): number => range(flag, text, limits)[0];
}

function nameIn<T extends string>(known: readonly T[]) {
  return (flag: string, text: string): T => oneOf(flag, text, known);
}

function namesIn<T extends string>(known: readonly T[]) {
  return (flag: string, text: string): T[] =>
    text === 'none' ? [] : text.split(',').map((name) => oneOf(flag, name, known));
}

/** The command that reproduces a run. */
export function commandOf(scenario: Scenario): string {
  const { seed, profile, chain, blockMs, backends, gateways, faults, clients, software } = scenario;
  return [
    `npm run sim:gateway -- --seed ${seed} --profile ${profile} --chain ${chain} --block-ms ${blockMs}`,
    `--backends ${backends} --gateways ${gateways} --software ${software.join() || 'none'}`,
    `--faults ${faults.join() || 'none'} --clients ${clients.join() || 'none'}`,
  ].join(' ');
}

export function help(): string {
  const table = (rows: readonly (readonly [string, string])[]): string =>
    rows.map(([name, text]) => `  ${name.padEnd(23)}  ${text}`).join('\n');
  return `Runs real gateways in virtual time, between simulated clients and backends that lag, fail and reorganize. An oracle
checks every answer and event. A seed gives the same run on every machine, and chooses whatever no option sets.

  npm run sim:gateway -- [options]

  --seed S, --seeds A..B   seeds to run (default: ${DEFAULT_SEEDS})
  --profile NAME           how much may break; steady and polling ignore --backends, --gateways, --faults and --clients
  --chain NAME             ${DIALECT_NAMES.join(', ')}
  --block-ms N             time between blocks, from ${BLOCK_MS.join(' to ')}
  --backends N             servicers, up to ${MAX_BACKENDS}
  --gateways N             up to ${MAX_GATEWAYS}
  --faults LIST            comma-separated faults, or none
  --clients LIST           comma-separated clients
  --software LIST          comma-separated node software of one network, or none
  --rules NAME             run with a known bug; exits with 0 if one of the seeds catches it
  --strict                 with --seeds, also fail for a violation beyond the guarantees' conditions
  --jobs N                 number of threads (default: one per core)
  --trace                  print every block, fault, relay and reply of one seed

Exit codes: 0 passed, 1 a violation (prints the last events of a smaller run, and the command that reproduces it),
2 invalid arguments, 130 interrupted by Ctrl-C (prints the results so far).

Profiles:
${table(Object.entries(PROFILES))}

Faults:
${table(Object.entries(FAULTS))}

Clients:
${table(CLIENT_NAMES.map((name) => [name, CLIENTS[name][0]]))}

Clients of the profile direct:
${table(DIRECT_CLIENT_NAMES.map((name) => [name, DIRECT_CLIENTS[name][0]]))}

Software, with its network and sources:
${table(Object.entries(SOFTWARE).map(([name, one]) => [name, `${one.network}: ${one.sources}. Assumed: ${one.assumed}`]))}

Checks:
${table(Object.entries(CHECKS))}

Rules:
${table(BROKEN_RULE_NAMES.map((name) => [name, BROKEN_RULES[name].mistake]))}
`;
}

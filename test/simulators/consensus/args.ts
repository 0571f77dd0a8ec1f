import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import type { LeaderElection } from '#chain/genesis/genesis.ts';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { MAX_JOBS, oneOf, range, UsageError } from '../kit/options.ts';
import type { Range, WideAreaProfile } from '../kit/wide-area.ts';
import { type BrokenRulesName, brokenRules, RULES } from './broken-rules.ts';
import { ALL_FAULTS, FAULT_GROUPS, FAULTS, type Fault, TOPOLOGY_FAULTS } from './faults/faults.ts';
import type { Drawn, Scenario } from './scenario.ts';
import { drawValidatorCount } from './topology/run-topology.ts';

/** The parsed arguments of `npm run sim`. */
export interface SimulationArgs extends Required<Omit<Scenario, 'seed' | 'faultsMs' | 'real' | 'nodes'>> {
  /** Null if the seed's topology decides. */
  readonly nodes: Scenario['nodes'] | null;
  /** First and last. */
  readonly seeds: Range;
  /** The duration of the faults in virtual time. Null derives it from the seed. */
  readonly faultsMs: number | null;
  /** Threads. */
  readonly jobs: number;
  readonly json: boolean;
}

/** The model ledger indexes keys with one byte, and some keys are spare. */
const MAX_NODES = 200;
const ELECTIONS: readonly LeaderElection[] = ['round_robin', 'sortition'];
const MAX_TIME_MS = 600_000;
/** A block takes eight one-way delays, and simulated rounds end after 5 s. */
const MAX_RTT_MS = 1_000;
const MAX_KBIT_PER_SECOND = 100_000_000;
const MAX_BLOCK_KB = 4_000;
/** A broken rule must be caught within these seeds. */
const SEEDS_FOR_RULES: Range = [1, 500];
/** Every nth seed uses real signatures. They cost a hundred times more, so its faults end sooner. */
const REAL_EVERY = 100;
const REAL_FAULTS_MS = 2_000;

/** @returns null if help was asked for. @throws UsageError */
export function parseSimulationArgs(args: readonly string[]): SimulationArgs | null {
  const values = read(args);
  if (values.help) return null;
  if (values.seed !== undefined && values.seeds !== undefined) throw new UsageError('give --seed or --seeds, not both');
  const rules = values.rules === undefined ? null : rulesNamed(values.rules);
  const defaults: Range = rules === null ? [1, 1] : SEEDS_FOR_RULES;
  const [option, given] = values.seed === undefined ? ['--seeds', values.seeds] : ['--seed', values.seed];
  const seeds = given === undefined ? defaults : range(option, given, [0, Number.MAX_SAFE_INTEGER]);
  return {
    seeds,
    ...(values.topology ? topologyOf(values) : meshOf(values, rules)),
    topology: values.topology,
    rules,
    faultsMs: values.time === undefined ? null : range('--time', values.time, [0, MAX_TIME_MS])[0],
    election: values.election === undefined ? null : electionNamed(values.election),
    wideArea: wideAreaOf(values.rtt, values.bandwidth),
    blockKb: range('--block-kb', values['block-kb'], [0, MAX_BLOCK_KB])[0],
    protocolVersion: range('--protocol-version', values['protocol-version'], [1, LATEST_VERSION])[0],
    jobs: values.jobs === undefined ? availableParallelism() : range('--jobs', values.jobs, [1, MAX_JOBS])[0],
    json: values.json,
  };
}

type Values = ReturnType<typeof read>;
type Shape = Pick<SimulationArgs, 'nodes' | 'faults'>;

function meshOf(values: Values, rules: BrokenRulesName | null): Shape {
  const faults = values.faults === undefined ? usualFaults(rules) : faultsNamed(values.faults);
  const incident = faults.find((fault) => !ALL_FAULTS.includes(fault));
  if (incident) throw new UsageError(`the fault ${incident} needs --topology`);
  const usual: Range = [4, rules === null ? 4 : 10];
  return { faults, nodes: values.nodes === undefined ? usual : range('--nodes', values.nodes, [1, MAX_NODES]) };
}

function topologyOf({ nodes, faults: names = 'all', ...values }: Values): Shape {
  if (values.rules !== undefined || values['block-kb'] !== '0') {
    throw new UsageError('--topology cannot be combined with --rules or --block-kb');
  }
  const faults = names === 'all' ? TOPOLOGY_FAULTS : faultsNamed(names);
  for (const fault of faults) oneOf('--faults with --topology', fault, TOPOLOGY_FAULTS);
  return { faults, nodes: nodes === undefined ? null : range('--nodes', nodes, [2, MAX_NODES]) };
}

function read(args: readonly string[]) {
  const { values, tokens } = parsed(args);
  const names = tokens.flatMap((token) => (token.kind === 'option' ? [token.name] : []));
  const twice = names.find((name, at) => names.indexOf(name) < at);
  if (twice !== undefined) throw new UsageError(`give --${twice} once`);
  return values;
}

function parsed(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      tokens: true,
      options: {
        seed: { type: 'string' },
        seeds: { type: 'string' },
        nodes: { type: 'string' },
        faults: { type: 'string' },
        rules: { type: 'string' },
        time: { type: 'string' },
        election: { type: 'string' },
        topology: { type: 'boolean', default: false },
        rtt: { type: 'string' },
        bandwidth: { type: 'string' },
        'block-kb': { type: 'string', default: '0' },
        'protocol-version': { type: 'string', default: String(LATEST_VERSION) },
        jobs: { type: 'string' },
        json: { type: 'boolean', default: false },
        help: { type: 'boolean', short: 'h', default: false },
      },
    });
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message : String(error));
  }
}

function usualFaults(rules: BrokenRulesName | null): readonly Fault[] {
  return rules === null ? ALL_FAULTS : brokenRules[rules].shownBy;
}

function wideAreaOf(rtt: string | undefined, bandwidth: string | undefined): WideAreaProfile | null {
  if (rtt === undefined && bandwidth === undefined) return null;
  if (rtt === undefined) throw new UsageError('--bandwidth needs --rtt, for example --rtt 100..300');
  return {
    rttMs: range('--rtt', rtt, [1, MAX_RTT_MS]),
    kbitPerSecond: bandwidth === undefined ? null : range('--bandwidth', bandwidth, [1, MAX_KBIT_PER_SECOND]),
  };
}

function faultsNamed(text: string): Fault[] {
  const chosen = new Set<Fault>();
  for (const name of text.split(',')) {
    const faults = FAULT_GROUPS[name] ?? (name in FAULTS ? [name as Fault] : null);
    if (!faults) {
      const known = [...Object.keys(FAULT_GROUPS), ...Object.keys(FAULTS)].join(', ');
      throw new UsageError(`--faults does not know "${name}"; it knows ${known}`);
    }
    for (const fault of faults) chosen.add(fault);
  }
  return (Object.keys(FAULTS) as Fault[]).filter((fault) => chosen.has(fault));
}

function electionNamed(name: string): LeaderElection {
  const found = ELECTIONS.find((one) => one === name);
  if (!found) throw new UsageError(`--election takes ${ELECTIONS.join(' or ')}, not "${name}"`);
  return found;
}

function rulesNamed(name: string): BrokenRulesName {
  const found = RULES.find((one) => one === name);
  if (!found) throw new UsageError(`--rules does not know "${name}"; it knows ${RULES.join(', ')}`);
  return found;
}

/** The scenario of one seed. */
export function scenarioOf(
  { seeds, jobs, json, faultsMs: givenMs, ...common }: SimulationArgs,
  seed: number,
): Scenario {
  const real = !common.topology && common.rules === null && seed > 0 && seed % REAL_EVERY === 0;
  const faultsMs = givenMs ?? (real ? REAL_FAULTS_MS : undefined);
  return { ...common, nodes: common.nodes ?? drawValidatorCount(seed), seed, real, faultsMs };
}

/** The command that reproduces a run. */
export function commandOf(scenario: Drawn): string {
  const { seed, nodes, faults, rules, faultsMs, election, wideArea, blockKb, protocolVersion } = scenario;
  const all = faults.join() === (scenario.topology ? TOPOLOGY_FAULTS : ALL_FAULTS).join();
  const chosen = all ? 'all' : faults.join(',') || 'none';
  return [
    `npm run sim -- --seed ${seed} --nodes ${nodes} --faults ${chosen} --time ${faultsMs}`,
    scenario.topology && '--topology',
    election && `--election ${election}`,
    wideArea && `--rtt ${wideArea.rttMs.join('..')}`,
    wideArea?.kbitPerSecond && `--bandwidth ${wideArea.kbitPerSecond.join('..')}`,
    blockKb > 0 && `--block-kb ${blockKb}`,
    protocolVersion !== LATEST_VERSION && `--protocol-version ${protocolVersion}`,
    rules && `--rules ${rules}`,
  ]
    .filter(Boolean)
    .join(' ');
}

export function help(): string {
  const width = Math.max(...Object.keys(FAULTS).map((name) => name.length), ...RULES.map((name) => name.length));
  const table = (rows: readonly (readonly [string, string])[]) =>
    rows.map(([name, text]) => `  ${name.padEnd(width)}  ${text}`).join('\n');
  return `Simulates whole networks in one thread and in virtual time, using the real consensus core and signer rules. Checks
safety at every step and liveness at the end. A seed gives the same run on every machine.

  npm run sim -- [options]

  --seed S, --seeds A..B   seeds to run (default: 1; with --rules: 1..500)
  --nodes N, --nodes A..B  number of validators, up to ${MAX_NODES}; the seed picks from a range (default: 4; with --rules: 4..10)
  --topology               the seed adds stakes, sentries, full nodes and firewalls, and the run checks bounds on recovery
                           and traffic; without --nodes, every twentieth seed has 100 validators
  --faults LIST            comma-separated faults to inject (default: all; with --rules: those that expose the bug)
                           groups: none, ${Object.keys(FAULT_GROUPS)
                             .filter((name) => name !== 'all' && name !== 'none')
                             .join(', ')}
  --time MS                how long faults are injected, in virtual time (default: chosen by the seed)
  --rules NAME             run with a known bug in the rules; exits with 0 if one of the seeds catches it
  --election NAME          round_robin or sortition (default: chosen by the seed)
  --rtt MS, --rtt A..B     round trip of the links; each link picks from a range (default: chosen by the fault wan)
  --bandwidth KBIT, A..B   kbit/s in each direction of a link; needs --rtt (default: unlimited)
  --block-kb N             add N kilobytes of transactions to every block, up to ${MAX_BLOCK_KB} (default: 0)
  --protocol-version N     headers and leader schedule of this protocol version (default: ${LATEST_VERSION})
  --jobs N                 number of threads (default: one per core)
  --json                   print one line with seeds, steps, blocks_committed, block_interval_ms,
                           bytes_per_node_and_block, messages_per_node_and_block, faults, violations, seconds and caught;
                           caught is null, or with --rules an object with rules, seed and invariant

Exit codes: 0 no violation, 1 a violation (prints the shortest history and the command that reproduces it),
2 invalid arguments, 130 interrupted by Ctrl-C (prints the results so far).

Faults:
${table(Object.entries(FAULTS))}

Rules:
${table(RULES.map((name) => [name, brokenRules[name].mistake]))}

Examples:
  npm run sim -- --seed 7 --nodes 4
  npm run sim -- --seeds 1..10000 --nodes 4..10
  npm run sim -- --seeds 1..500 --nodes 7 --faults partition,one-way,twins
  npm run sim -- --topology --seeds 1..1000
  npm run -s sim -- --seeds 1..200 --json
  npm run sim -- --nodes 100 --faults none --election round_robin --time 20000
  npm run sim -- --faults none --time 60000 --rtt 100..300 --bandwidth 20000 --block-kb 200
  npm run sim -- --rules vote-before-persist
`;
}

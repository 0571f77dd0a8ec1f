/**
 * Compares four Potoroo validators with four CometBFT validators on the same transfers: throughput, latency, resource
 * usage, and behaviour on a busy machine. The two alternate, each time with a new chain.
 */
import { parseArgs } from 'node:util';
import { CATCH_UP, compareCatchUp, formatCatchUp } from './cluster/catch-up.ts';
import { medianRows } from './cluster/median.ts';
import { type Network, withNetwork } from './cluster/network.ts';
import { BASELINE, chooseSystems, SYSTEM_OPTIONS } from './cluster/systems.ts';
import {
  computeCpuShares,
  formatProfile,
  formatRatios,
  formatTable,
  formatValidators,
  type Headline,
  type Row,
} from './cluster/table.ts';
import { type Load, measureUnderLoad } from './cluster/under-load.ts';
import { prepareWorkload } from './cluster/workload.ts';
import { describeMachine, machine, RESULTS, today, writeResult } from './support/measure.ts';
import { choices, wholeNumber } from './support/options.ts';

const LOADS: Readonly<Record<string, Load>> = {
  idle: { rate: 0, others: 0 },
  light: { rate: 50, others: 0 },
  saturated: { rate: 'max', others: 0 },
  busy: { rate: 'max', others: 8 },
};
/** The workloads that are measured `--runs` times. */
const REPEATED = ['light', 'saturated'];
const HEADLINES: readonly Headline<Row>[] = [
  ['saturated, transfers/s', 'saturated', (row) => row.payments_per_s],
  ['saturated, memory', 'saturated', (row) => row.largest_node_mb],
  ['light, CPU time', 'light', (row) => row.cores],
  ['light, median latency', 'light', (row) => row.latency_ms?.p50],
  ['idle, memory', 'idle', (row) => row.largest_node_mb],
];
const FIRST_MINUTE_SECONDS = 60;
const EVERYTHING = Object.keys(LOADS);

const { values: flags } = parseArgs({
  options: {
    /** Comma-separated workloads. */
    only: { type: 'string', default: EVERYTHING.join() },
    ...SYSTEM_OPTIONS,
    /** How often `light` and `saturated` are measured: 3 in a complete run, otherwise 1. */
    runs: { type: 'string' },
    /** Length of each measurement window. */
    seconds: { type: 'string', default: '30' },
    /** Time for caches to fill and for V8 to optimize hot code. */
    'warm-up': { type: 'string', default: '60' },
    /** The accounts that send and receive the transfers. */
    accounts: { type: 'string', default: '100000' },
    /** The uncommitted transfers that an unthrottled load maintains. */
    pending: { type: 'string', default: '8000' },
    /** Transfers per second to presign for an unthrottled load. It must be more than either system commits. */
    most: { type: 'string', default: '7000' },
    /** A path prefix under which the signed transfers are kept for the next run. */
    cache: { type: 'string' },
    /** For `--only catch-up`, which runs the benchmark of that name. */
    blocks: { type: 'string', default: '4000' },
    /** Also show the CPU time of each thread. */
    profile: { type: 'boolean', default: false },
    out: { type: 'string', default: RESULTS },
  },
});
const seconds = count('seconds');
const warmUp = count('warm-up');
const chosen = choices('only', flags.only, [...EVERYTHING, CATCH_UP]);
const wanted = chosen.filter((name) => name !== CATCH_UP);
const systems = chooseSystems(flags);
// Only a complete run writes a result. Partial runs are for development.
const isComplete =
  wanted.length === EVERYTHING.length && systems.has(BASELINE) && systems.size > 1 && flags.builds === undefined;
const runCount = wholeNumber('runs', flags.runs ?? (isComplete ? '3' : '1'));

function count(name: 'seconds' | 'warm-up' | 'accounts' | 'pending' | 'most' | 'blocks'): number {
  return wholeNumber(name, flags[name]);
}

/** Runs one workload on one system. `saturated` also measures the start of its warm-up. */
async function run(measurement: string, network: Network): Promise<Omit<Row, 'system'>[]> {
  const load = LOADS[measurement]!;
  const steady = { measurement, from: warmUp, to: warmUp + seconds };
  const first = { measurement: 'first minute', from: 0, to: FIRST_MINUTE_SECONDS };
  const windows = measurement === 'saturated' && warmUp >= first.to ? [first, steady] : [steady];
  const results = await measureUnderLoad(network, load, { workload, pending: count('pending'), windows });
  return results.map((result, index) => ({ measurement: windows[index]!.measurement, ...result }));
}

/** Runs the workload on each system, with a new chain for each. */
async function measure(measurement: string): Promise<void> {
  for (const [name, system] of systems) {
    const measured = await withNetwork({ system, workload }, (network) => run(measurement, network));
    const results = measured.map((result) => ({ ...result, system: name }));
    runs.push(...results);
    process.stderr.write(`${formatTable(results)}${flags.profile ? formatProfile(results.at(-1)!) : ''}\n`);
  }
}

/** The transfers per second to presign for a workload. */
function presignedRate(measurement: string): number {
  const rate = LOADS[measurement]?.rate ?? 0;
  return rate === 'max' ? count('most') : 2 * rate;
}

const transfers = Math.max(0, ...wanted.map(presignedRate)) * (warmUp + seconds);
const workload = await prepareWorkload(count('accounts'), transfers, flags.cache);
const began = machine();
const runs: Row[] = [];
for (const measurement of wanted) {
  for (let left = REPEATED.includes(measurement) ? runCount : 1; left > 0; left--) await measure(measurement);
}
const rows = medianRows(runs);
const profiled = rows.filter(({ system, threads }) => system !== BASELINE && threads !== undefined);
const repeated = runs.filter(({ measurement }) => REPEATED.includes(measurement));
const medians = `
The rows \`light\`, \`first minute\` and \`saturated\` hold the median of each figure over ${runCount} alternating runs:

${formatTable(repeated)}`;
const shares = `
The next table shows the CPU time of Potoroo by thread, in percent. The helpers compile code and collect garbage for all actors.

${computeCpuShares(profiled)}`;
const builds = profiled.map(
  ({ measurement, validators = [] }) => `\n## ${measurement}\n\n${formatValidators(validators)}`,
);
const text = `# Cluster

Four validators and ${workload.accounts.toLocaleString('en')} accounts on one machine: ${describeMachine(began)}; ${today()}. Each measurement lasts ${seconds} s, after ${warmUp} s of warm-up; \`first minute\` is the start of \`saturated\`.

${formatTable(rows)}${formatRatios(rows, HEADLINES)}${runCount > 1 ? medians : ''}${flags.builds === undefined ? shares : builds.join('')}`;
if (isComplete) writeResult(flags.out, 'cluster', { date: today(), machine: began, rows, runs }, text);
else if (wanted.length > 0) process.stdout.write(text);
if (chosen.includes(CATCH_UP)) {
  const plan = { workload, blocks: count('blocks'), load: undefined, snapshots: 0, runs: runCount };
  process.stdout.write(formatCatchUp(await compareCatchUp(systems, plan)));
}

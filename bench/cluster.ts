import { medianRows } from './cluster/median.ts';
import { type Network, withNetwork } from './cluster/network.ts';
import { BASELINE, chooseSystems, planRuns, SYSTEM_OPTIONS } from './cluster/systems.ts';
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
import { prepareWorkload, SATURATION_OPTIONS, WORKLOAD_OPTIONS } from './cluster/workload.ts';
import { describeMachine, today, writeResult } from './support/measure.ts';
import { choices, parseOptions } from './support/options.ts';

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

const flags = parseOptions({
  /** Comma-separated workloads. */
  only: EVERYTHING.join(),
  ...SYSTEM_OPTIONS,
  ...WORKLOAD_OPTIONS,
  ...SATURATION_OPTIONS,
  /** How often `light` and `saturated` are measured. */
  runs: undefined,
  /** Length of each measurement window. */
  seconds: 30,
  /** Time for caches to fill and for V8 to optimize hot code. */
  'warm-up': 60,
  /** Also show the CPU time of each thread. */
  profile: false,
});
const { seconds, 'warm-up': warmUp, pending } = flags;
const wanted = choices('only', flags.only, EVERYTHING);
const systems = chooseSystems(flags);
const { isComplete, runCount } = planRuns(flags, systems, wanted.length === EVERYTHING.length);

/** Runs one workload on one system. `saturated` also measures the start of its warm-up. */
async function run(measurement: string, network: Network): Promise<Omit<Row, 'system'>[]> {
  const load = LOADS[measurement]!;
  const steady = { measurement, from: warmUp, to: warmUp + seconds };
  const first = { measurement: 'first minute', from: 0, to: FIRST_MINUTE_SECONDS };
  const windows = measurement === 'saturated' && warmUp >= first.to ? [first, steady] : [steady];
  const results = await measureUnderLoad(network, load, { workload, pending, windows });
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
  const rate = LOADS[measurement]!.rate;
  return rate === 'max' ? flags.most : 2 * rate;
}

const transfers = Math.max(...wanted.map(presignedRate)) * (warmUp + seconds);
const workload = await prepareWorkload(flags, transfers);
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

Four validators and ${workload.accounts.toLocaleString('en')} accounts on one machine: ${describeMachine()}; ${today()}. Each measurement lasts ${seconds} s, after ${warmUp} s of warm-up; \`first minute\` is the start of \`saturated\`.

${formatTable(rows)}${formatRatios(rows, HEADLINES)}${runCount > 1 ? medians : ''}${flags.builds === undefined ? shares : builds.join('')}`;
if (isComplete) writeResult(flags.out, 'cluster', { rows, runs }, text);
else process.stdout.write(text);

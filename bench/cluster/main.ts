import { writeResult } from '../support/measure.ts';
import { choices, parseOptions } from '../support/options.ts';
import { MEASUREMENTS } from './measurements.ts';
import { medianRows } from './median.ts';
import { withNetwork } from './network.ts';
import { formatReport } from './report.ts';
import { measureSerialTime, type SerialTime } from './serial.ts';
import { BASELINE, chooseSystems, planRuns, SYSTEM_OPTIONS } from './systems.ts';
import { formatProfile, formatReads, formatTable, type Row } from './table.ts';
import type { System } from './validator.ts';
import { SATURATION_OPTIONS, WORKLOAD_OPTIONS, Workload } from './workload.ts';

/**
 * The workloads that follow each other on one chain, `--runs` times. `light` does not follow a heavy load, which would
 * have optimized its code, and the first minute of `saturated` needs a cold start.
 */
const CHAINS = [
  ['idle', 'light'],
  ['saturated', 'wallets', 'reads'],
];
/** The part of `--warm-up` that a workload gets if all workloads of its chain run. */
const WARM_UP_SHARES: Readonly<Record<string, number>> = { idle: 1 / 2, light: 2 / 3, wallets: 1 / 3, reads: 1 / 3 };
const USUAL = CHAINS.flat();
/** Each runs once, on a chain of its own. */
const SINGLE = ['busy', 'sustained'];
/** Room for the wallets. The CometBFT application has no such limits. */
const RPC_LIMITS = { max_connections: 10_000, max_concurrent_requests: 10_000, max_concurrent_submits: 10_000 };

const flags = parseOptions({
  /** Comma-separated workloads. */
  only: USUAL.join(),
  ...SYSTEM_OPTIONS,
  ...WORKLOAD_OPTIONS,
  ...SATURATION_OPTIONS,
  /** A transfer takes up to two block intervals, so fewer wallets would leave the nodes idle. */
  wallets: 6_000,
  runs: undefined,
  /** Length of each measurement window. */
  seconds: 20,
  /** Time for caches to fill and for V8 to optimize hot code. */
  'warm-up': 60,
  /** Also show the CPU time of each thread. */
  profile: false,
});
const wanted = choices('only', flags.only, [...USUAL, ...SINGLE, 'serial']);
const isWanted = (name: string): boolean => wanted.includes(name);
const isSustained = wanted.join() === 'sustained';
const systems = chooseSystems(flags);
const { isComplete, runCount } = planRuns(flags, systems, isSustained || USUAL.every(isWanted));
const workload = new Workload(flags.accounts, flags['protocol-version']);
const runs: Row[] = [];
const serial: SerialTime[] = [];

/** Runs those of the workloads that are wanted, on one new chain for each system. */
async function measure(workloads: readonly string[], order: Iterable<[string, System]>): Promise<void> {
  const names = workloads.filter(isWanted);
  for (const [title, system] of names.length > 0 ? order : []) {
    await withNetwork({ system, workload, config: { rpc: RPC_LIMITS } }, async (network) => {
      for (const name of names) {
        process.stderr.write(`${name}, ${title}\n`);
        const warmUp = flags['warm-up'] * (names.length < workloads.length ? 1 : (WARM_UP_SHARES[name] ?? 1));
        const measured = await MEASUREMENTS[name]!(network, { ...flags, workload, warmUp });
        const rows = measured.map((row) => ({ ...row, system: title }));
        runs.push(...rows);
        const profiles = flags.profile ? rows.map(formatProfile).join('\n') : '';
        process.stderr.write(`${formatTable(rows)}${formatReads(rows)}${profiles}\n`);
      }
    });
  }
}

function report(): void {
  const method = isSustained
    ? 'Each system is saturated for twenty minutes. Transfers leave the replay window from height 950 on, and Potoroo writes a snapshot every 1,000 blocks.'
    : `The options are \`--seconds ${flags.seconds} --warm-up ${flags['warm-up']} --pending ${flags.pending} --wallets ${flags.wallets}\`. CPU time is the total of all validators.`;
  const result = { rows: medianRows(runs), runs, serial };
  const text = formatReport(result, { ...flags, method });
  if (isComplete) writeResult(flags.out, isSustained ? 'cluster-sustained' : 'cluster', result, text);
  else process.stdout.write(text);
}

for (let run = 1; run <= runCount && USUAL.some(isWanted); run++) {
  for (const chain of CHAINS) await measure(chain, run % 2 === 1 ? systems : [...systems].reverse());
  // An interruption keeps the finished runs.
  if (isComplete && (run < runCount || wanted.length > USUAL.length)) report();
}
for (const name of SINGLE) await measure([name], systems);
for (const [name, system] of isWanted('serial') ? systems : []) {
  if (name !== BASELINE) serial.push(await measureSerialTime(name, system, workload));
}
report();

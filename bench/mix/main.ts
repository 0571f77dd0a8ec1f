import { medianOf } from '../cluster/median.ts';
import { withNetwork } from '../cluster/network.ts';
import { findBuild } from '../cluster/systems.ts';
import { potoroo } from '../cluster/validator.ts';
import { SATURATION_OPTIONS, WORKLOAD_OPTIONS, Workload } from '../cluster/workload.ts';
import { describeMachine, ROOT, today, writeResult } from '../support/measure.ts';
import { parseOptions } from '../support/options.ts';
import { table, whole } from '../support/table.ts';
import { type MixRun, measureMix } from './run.ts';
import { RELAY_ENTRIES } from './servicers.ts';
import { BATCH_SENDS } from './source.ts';

const COLUMNS: Readonly<Record<string, (run: MixRun) => string>> = {
  'transactions/s': (run) => whole(run.transactions_per_s),
  'blocks/s': (run) => run.blocks_per_s.toFixed(1),
  'cores busy': (run) => run.cores.toFixed(2),
  'CPU per transaction, µs': (run) => whole(run.cpu_us_per_transaction),
  'latency p50, ms': (run) => whole(run.latency_ms.p50),
  'latency p99, ms': (run) => whole(run.latency_ms.p99),
};

const flags = parseOptions({
  ...SATURATION_OPTIONS,
  accounts: WORKLOAD_OPTIONS.accounts,
  /** Another built checkout. */
  build: undefined,
  node: process.execPath,
  runs: 3,
  'warm-up': 45,
  seconds: 25,
});
const { accounts, pending, seconds, 'warm-up': warmUpSeconds } = flags;
const build = findBuild(flags.build ?? ROOT, flags.node);
const workload = new Workload(accounts);

const runs: MixRun[] = [];
while (runs.length < flags.runs) {
  const run = await withNetwork({ system: potoroo([build]), workload, entries: RELAY_ENTRIES }, (network) =>
    measureMix(network, { workload, pending, warmUpSeconds, seconds }),
  );
  runs.push(run);
  process.stderr.write(`run ${runs.length}: ${whole(run.transactions_per_s)} transactions/s\n`);
}
const median = medianOf(runs);
const rows = [median, ...runs].map((run, at) => [
  at === 0 ? 'median' : `run ${at}`,
  ...Object.values(COLUMNS).map((format) => format(run)),
]);
const kinds = Object.entries(median.counts).map(([kind, { in_window, succeeded, failed }]) => [
  kind,
  ...[in_window, succeeded, failed].map(whole),
]);
const text = `# Mixed load

Four validators on Node.js ${build.version}, with \`--accounts ${accounts} --pending ${pending} --warm-up ${warmUpSeconds} --seconds ${seconds}\`. ${describeMachine()}; ${today()}.

${table(['', ...Object.keys(COLUMNS)], rows)}
The counts are medians too. A batch has ${BATCH_SENDS} transfers, and counts as one transaction.

${table(['', 'in the window', 'succeeded in the whole run', 'failed'], kinds)}`;
if (flags.build === undefined) writeResult(flags.out, 'mix', { ...median, runs }, text);
else process.stdout.write(text);

import { medianOf } from '../cluster/median.ts';
import { WORKLOAD_OPTIONS, Workload } from '../cluster/workload.ts';
import { COMPARISON_OPTIONS, chooseComparison, type Pair, pairOf, SIDES } from '../support/comparison.ts';
import { writeResult } from '../support/measure.ts';
import { choices, parseOptions } from '../support/options.ts';
import { table, whole } from '../support/table.ts';
import { CALLERS } from './callers.ts';
import { measureCliQuery } from './cli.ts';
import { type CallCost, measureCalls } from './cost.ts';
import { type MeasuredNode, withNode } from './node.ts';

const ROWS = [...Object.keys(CALLERS), 'cli'];
/** The threads that serve requests. */
const THREADS = ['rpc', 'utility', 'persistence', 'postgres', 'helper'];

interface Run {
  readonly calls: Readonly<Record<string, Pair<CallCost>>>;
  readonly cli_ms?: Pair<number>;
}

const flags = parseOptions({
  ...COMPARISON_OPTIONS,
  only: ROWS.join(),
  accounts: WORKLOAD_OPTIONS.accounts,
  /** Each has new chains. */
  runs: 1,
  rounds: 5,
  /** The length of a round. */
  seconds: 3,
  'warm-up': 6,
});
const wanted = choices('only', flags.only, ROWS);
const builds = chooseComparison(flags);
const workload = new Workload(flags.accounts);

async function measure(nodes: Pair<MeasuredNode>): Promise<Run> {
  const schedule = { warmUpSeconds: flags['warm-up'], seconds: flags.seconds, rounds: flags.rounds };
  const calls: Record<string, Pair<CallCost>> = {};
  for (const name of wanted.filter((one) => one !== 'cli')) {
    const cost = await measureCalls(nodes, CALLERS[name]!, schedule);
    process.stderr.write(`${name}: ${SIDES.map((side) => `${side} ${whole(cost[side].cpu_us)} µs`).join(', ')}\n`);
    calls[name] = cost;
  }
  return { calls, ...(wanted.includes('cli') && { cli_ms: await measureCliQuery(nodes) }) };
}

function formatRatios({ calls, cli_ms }: Run): string {
  const row = (title: string, { baseline, candidate }: Pair<number>): string[] => [
    title,
    whole(baseline),
    whole(candidate),
    (candidate / baseline).toPrecision(2),
  ];
  const rows = Object.entries(calls).map(([name, cost]) =>
    row(
      `${name}, the node's CPU time, µs`,
      pairOf((side) => cost[side].cpu_us),
    ),
  );
  if (cli_ms) rows.push(row('CLI query, elapsed time, ms', cli_ms));
  return table(['', ...SIDES, 'candidate ÷ baseline'], rows);
}

function formatThreads({ calls }: Run): string {
  const rows = Object.entries(calls).flatMap(([name, cost]) =>
    SIDES.map((side) => {
      const { calls_per_s, gross_cpu_us, threads_us } = cost[side];
      const figures = [calls_per_s, gross_cpu_us, ...THREADS.map((thread) => threads_us[thread] ?? 0)];
      return [`${name}, ${side}`, ...figures.map(whole)];
    }),
  );
  const titles = ['', 'calls/s', 'with the background load, µs', ...THREADS.map((thread) => `${thread}, µs`)];
  return rows.length === 0 ? '' : `\n${table(titles, rows)}`;
}

const runs: Run[] = [];
while (runs.length < flags.runs) {
  const run = await withNode(builds.baseline, workload, (baseline) =>
    withNode(builds.candidate, workload, (candidate) => measure({ baseline, candidate })),
  );
  runs.push(run);
}
const median = medianOf(runs);
const text = `# Requests

${builds.description}
Each build has one validator and ${whole(flags.accounts)} accounts. The figures are medians of \`--runs ${flags.runs} --rounds ${flags.rounds} --seconds ${flags.seconds} --warm-up ${flags['warm-up']}\`.

${formatRatios(median)}${formatThreads(median)}`;
if (builds.isUsual && wanted.length === ROWS.length) writeResult(flags.out, 'requests', { ...median, runs }, text);
else process.stdout.write(text);

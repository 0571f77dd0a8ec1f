import { join } from 'node:path';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { describeMachine, writeResult } from '../support/measure.ts';
import { parseOptions } from '../support/options.ts';
import { table } from '../support/table.ts';
import { compareBuilds } from './compare-builds.ts';
import { type Deployment, withDeployment } from './deployment.ts';
import { type Figures, measure, pickMedian, round } from './measure.ts';
import { type Period, type ProfileRow, summarizeProfiles } from './profile.ts';
import {
  AT_ONCE,
  CACHED,
  COMPARISONS,
  CONCURRENT,
  LOGS,
  SEQUENTIAL,
  SERVICER_WORKLOADS,
  type Workload,
} from './workloads.ts';

const {
  count,
  'warm-up': warmUp,
  rounds,
  baseline,
  out,
} = parseOptions({
  /** Calls per measurement. */
  count: 15_000,
  /** Calls before measuring, so that the code is optimized as in a long-running process. */
  'warm-up': 20_000,
  rounds: 3,
  /** A built checkout. If set, only paid calls and cache hits are measured, in that build and in this one. */
  baseline: undefined,
});

const WORKLOADS = [
  ...COMPARISONS.flatMap(({ backend, proxy, gateway }) => [backend, proxy, gateway]),
  ...SERVICER_WORKLOADS,
];
const PROFILED = [CONCURRENT.gateway, SEQUENTIAL.gateway, LOGS.gateway, CACHED.gateway, SERVICER_WORKLOADS[1]!];
const PROFILE_ROWS = 15;

/** The workloads take turns, so a change in the machine's speed affects them all. Round 0 only warms up the code. */
async function measureAll(deployment: Deployment): Promise<Figures[]> {
  const runs = WORKLOADS.map((): Figures[] => []);
  for (let turn = 0; turn <= rounds; turn++) {
    process.stderr.write(turn === 0 ? 'warming up\n' : `round ${turn} of ${rounds}\n`);
    for (const [i, workload] of WORKLOADS.entries()) {
      const { figures } = await measure(deployment, workload, turn === 0 ? warmUp : count);
      if (turn > 0) runs[i]!.push(figures);
    }
  }
  return runs.map(pickMedian);
}

/** The profiler slows a process down, so it runs in a deployment of its own. */
async function profileAll(): Promise<{ name: string; rows: ProfileRow[] }[]> {
  process.stderr.write('profiling\n');
  const directory = temporaryDirectory();
  const periods: Period[] = [];
  await withDeployment(
    async (deployment) => {
      for (const workload of PROFILED) {
        await measure(deployment, workload, warmUp);
        periods.push((await measure(deployment, workload, count)).period);
      }
    },
    { profiles: directory },
  );
  return PROFILED.flatMap(({ name, roles }, i) =>
    roles.map((role) => ({
      name: `The ${role}: ${name}`,
      rows: summarizeProfiles(join(directory, role), periods[i]!).slice(0, PROFILE_ROWS),
    })),
  );
}

function formatRow(one: Figures, proxy: Figures): (string | number)[] {
  const ratio = one.cpu_us / proxy.cpu_us;
  return [one.name, one.cpu_us, ratio.toFixed(2), one.per_core, one.per_second, one.p50_ms, one.p99_ms];
}

function formatComparison({
  backend,
  proxy,
  gateway,
}: Record<'backend' | 'proxy' | 'gateway', Figures>): (string | number)[] {
  const shares = Object.entries(gateway.cpu_us_by_process).map((share) => share.join(' '));
  const addedMs = ({ p50_ms }: Figures): number => round(p50_ms - backend.p50_ms, 2);
  return [
    gateway.name,
    `${gateway.cpu_us} (${shares.join(', ')})`,
    proxy.cpu_us,
    (gateway.cpu_us / proxy.cpu_us).toFixed(2),
    gateway.per_second,
    addedMs(gateway),
    addedMs(proxy),
  ];
}

function formatProfile({ name, rows }: { name: string; rows: readonly ProfileRow[] }): string {
  const rest = { source: 'everything else', percent: rows.reduce((left, { percent }) => left - percent, 100) };
  const lines = [...rows, rest].map(({ source, percent }) => [source.replaceAll('|', '\\|'), percent.toFixed(1)]);
  return `### ${name}\n\n${table(['Source', '%'], lines)}`;
}

async function writeReport(): Promise<void> {
  const measured = await withDeployment(measureAll);
  const figuresOf = (workload: Workload): Figures => measured[WORKLOADS.indexOf(workload)]!;
  const profiles = await profileAll();
  const comparisons = COMPARISONS.map(({ name, backend, proxy, gateway }) => ({
    name,
    backend: figuresOf(backend),
    proxy: figuresOf(proxy),
    gateway: figuresOf(gateway),
  }));
  const text = `# Relays

\`npm run bench -- relays\` on ${describeMachine()}

## Client to gateway to servicer

${table(
  [
    '',
    'CPU time per call, µs',
    'plain proxy, µs',
    '× plain proxy',
    'calls/s measured',
    'added latency, ms',
    'plain proxy, ms',
  ],
  comparisons.map(formatComparison),
)}
Added latency is the median latency less that of the same calls sent straight to the backend. With several calls at a time, it is mostly
the wait for a core. The small calls are \`eth_getBalance\`. In the first three rows no two calls are equal, so each is a relay of its own.
The cached calls repeat 20 reads. With one servicer, no second owner confirms an answer, so about one call in 150 is still relayed.

## The servicer alone

${table(
  ['', 'CPU time per request, µs', '× plain proxy', 'requests/s per core', 'requests/s measured', 'p50, ms', 'p99, ms'],
  SERVICER_WORKLOADS.map((one) => formatRow(figuresOf(one), figuresOf(CONCURRENT.proxy))),
)}
Each row is the median of ${rounds} rounds. ${AT_ONCE} requests or batches are in flight at a time, and a batch takes as long as its slowest relay. All
processes share the machine, so the rate per core is calculated from CPU time. The WebSocket and POST rows count all threads of the servicer's
process. The servicer joins concurrent calls of \`eth_getBalance\` into one backend request, and forwards each \`eth_call\` alone.

## Profiles

Shares of the samples in which a thread of the process was not idle, by source file, package or native function, without callees.

${profiles.map(formatProfile).join('\n')}`;
  writeResult(out, 'relays', { comparisons, results: SERVICER_WORKLOADS.map(figuresOf), profiles }, text);
}

if (baseline === undefined) await writeReport();
else process.stdout.write(await compareBuilds(baseline, { count, warmUp, rounds }));

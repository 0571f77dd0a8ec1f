/** Compares four Potoroo validators with four CometBFT validators on links with delay and limited bandwidth. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { medianRows } from '../cluster/median.ts';
import { type Network, withNetwork } from '../cluster/network.ts';
import { formatRatios, type Headline } from '../cluster/ratios.ts';
import { BASELINE, chooseSystems, planRuns, protocolVersions, SYSTEM_OPTIONS } from '../cluster/systems.ts';
import { measureUnderLoad, type Rate } from '../cluster/under-load.ts';
import { SATURATION_OPTIONS, WORKLOAD_OPTIONS, Workload } from '../cluster/workload.ts';
import { describeMachine, today, writeResult } from '../support/measure.ts';
import { choices, createDirectory, parseOptions } from '../support/options.ts';
import { table } from '../support/table.ts';
import { type Backlog, commitBacklog } from './backlog.ts';
import { type Hosts, type Links, withHosts } from './hosts.ts';
import { findMissing, runIsolated } from './isolation.ts';

const LIGHT_RATE = 50;
/** The backlog has no steady load. */
const WORKLOADS: Readonly<Record<string, Links & { readonly load?: Rate }>> = {
  'rtt-150': { rttMs: 150, load: LIGHT_RATE },
  'rtt-300': { rttMs: 300, load: LIGHT_RATE },
  'saturated-150': { rttMs: 150, megabits: 20, load: 'max' },
  'saturated-300': { rttMs: 300, megabits: 20, load: 'max' },
  backlog: { rttMs: 300, megabits: 20 },
};
const EVERYTHING = Object.keys(WORKLOADS);
/** The index of the backlog's first transfer, which no warm-up reaches. */
const FIRST_OF_BACKLOG = 1_050_000;
const HEADLINES: readonly Headline<Row>[] = [
  ...['rtt-150', 'rtt-300'].flatMap((name): Headline<Row>[] => [
    [`${name}, block interval`, name, (row) => row.block_interval_ms],
    [`${name}, median latency`, name, (row) => row.latency_ms.p50],
  ]),
  ['saturated-150, transfers/s', 'saturated-150', (row) => row.transfers_per_s],
  ['saturated-300, transfers/s', 'saturated-300', (row) => row.transfers_per_s],
  ['backlog, time', 'backlog', (row) => row.backlog_s],
  ['backlog, bytes sent', 'backlog', (row) => row.sent_bytes_per_transfer],
];

interface Figures extends Pick<Backlog, 'latency_ms'> {
  readonly transfers_per_s?: number;
  readonly cores?: number;
  readonly block_interval_ms: number;
  readonly backlog_s?: number;
  /** This and the next are totals of all validators. */
  readonly sent_bytes_per_s: number;
  readonly sent_bytes_per_transfer: number;
}

interface Row extends Figures {
  readonly measurement: string;
  readonly system: string;
}

const flags = parseOptions({
  only: EVERYTHING.join(),
  ...SYSTEM_OPTIONS,
  ...WORKLOAD_OPTIONS,
  ...SATURATION_OPTIONS,
  runs: undefined,
  seconds: 30,
  'warm-up': 20,
  /** The size of the backlog. */
  transfers: 4_000,
  /** A directory for the logs and the final metrics of the nodes. */
  logs: undefined,
});
if (flags.logs !== undefined) createDirectory('logs', flags.logs);
const wanted = choices('only', flags.only, EVERYTHING);
const { seconds, 'warm-up': warmUp, transfers: backlog, accounts, pending } = flags;

async function measureLoad(network: Network, { sentBytes }: Hosts, workload: Workload, load: Rate): Promise<Figures> {
  const run = { workload, pending, window: { from: warmUp, to: warmUp + seconds }, sentBytes };
  const metrics = await measureUnderLoad(network, load, run);
  const { blocks_per_s, cores, latency_ms, payments_per_s, sent_bytes_per_s } = metrics;
  return {
    transfers_per_s: payments_per_s!,
    cores,
    block_interval_ms: 1_000 / blocks_per_s,
    latency_ms: latency_ms!,
    sent_bytes_per_s: sent_bytes_per_s!,
    sent_bytes_per_transfer: sent_bytes_per_s! / payments_per_s!,
  };
}

async function measureBacklog(network: Network, { sentBytes }: Hosts, workload: Workload): Promise<Figures> {
  await measureUnderLoad(network, LIGHT_RATE, { workload, pending, window: { from: 0, to: warmUp } });
  const before = sentBytes();
  const { seconds, blocks, latency_ms } = await commitBacklog(network, workload.supply(FIRST_OF_BACKLOG), backlog);
  const sent = sentBytes() - before;
  return {
    block_interval_ms: (1_000 * seconds) / blocks,
    latency_ms,
    backlog_s: seconds,
    sent_bytes_per_s: sent / seconds,
    sent_bytes_per_transfer: sent / backlog,
  };
}

async function saveMetrics({ sites }: Network, directory: string): Promise<void> {
  for (const { number, metrics } of sites) {
    writeFileSync(join(directory, `node-${number}.metrics`), await (await fetch(`http://${metrics}/metrics`)).text());
  }
}

function formatTable(rows: readonly Row[]): string {
  const titles = [
    'transfers/s',
    'cores busy',
    'block interval, ms',
    'latency p50, ms',
    'latency p99, ms',
    'backlog, s',
    'sent, kB/s',
    'sent per transfer, B',
  ];
  const body = rows.map((row) => [
    `${row.measurement}, ${row.system}`,
    row.transfers_per_s?.toFixed(0) ?? '',
    row.cores?.toFixed(2) ?? '',
    ...[row.block_interval_ms, row.latency_ms.p50, row.latency_ms.p99].map((ms) => ms.toFixed(0)),
    row.backlog_s?.toFixed(2) ?? '',
    ...[row.sent_bytes_per_s / 1_000, row.sent_bytes_per_transfer].map((sent) => sent.toFixed(0)),
  ]);
  return table(['', ...titles], body);
}

async function compare(systems: ReturnType<typeof chooseSystems>): Promise<void> {
  const { isComplete, runCount } = planRuns(flags, systems, wanted.length === EVERYTHING.length);
  const workload = new Workload(accounts, Math.min(...protocolVersions(flags)));
  const runs: Row[] = [];
  for (const measurement of wanted.flatMap((name) => Array<string>(runCount).fill(name))) {
    const { load, ...links } = WORKLOADS[measurement]!;
    for (const [name, system] of systems) {
      const logs = flags.logs && join(flags.logs, `${runs.length + 1}-${measurement}`);
      const figures = await withHosts(links, (hosts) =>
        withNetwork({ system, workload, hosts: hosts.hosts, logs }, async (network) => {
          const measured = load
            ? await measureLoad(network, hosts, workload, load)
            : await measureBacklog(network, hosts, workload);
          if (logs && name !== BASELINE) await saveMetrics(network, logs);
          return measured;
        }),
      );
      runs.push({ measurement, system: name, ...figures });
      process.stderr.write(`${formatTable(runs.slice(-1))}\n`);
    }
  }
  const rows = medianRows(runs);
  const medians = `\nEach figure is the median of ${runCount} alternating runs:\n\n${formatTable(runs)}`;
  const text = `# Wide-area network

Four validators and ${accounts.toLocaleString('en')} accounts in network namespaces on one machine: ${describeMachine()}; ${today()}. After ${warmUp} s of warm-up, the \`rtt\` rows measure ${LIGHT_RATE} transfers/s for ${seconds} s, with that round trip in ms. The \`saturated\` rows keep ${pending.toLocaleString('en')} transfers pending, on links of 20 Mbit/s. \`backlog\` is ${backlog.toLocaleString('en')} transfers at once, on links of 20 Mbit/s with a round trip of 300 ms. Bytes are the total of all validators.

${formatTable(rows)}${formatRatios(rows, HEADLINES)}${runCount > 1 ? medians : '\nEach figure is from a single run.\n'}`;
  if (isComplete) writeResult(flags.out, 'wan', { rows, runs }, text);
  else process.stdout.write(text);
}

const missing = findMissing();
if (missing.length > 0) {
  process.stderr.write(`This benchmark needs:\n${missing.map((one) => `- ${one}\n`).join('')}`);
  process.exitCode = 1;
} else {
  // Go may have to download modules, which it cannot do in isolation.
  const systems = chooseSystems(flags);
  await runIsolated('wan', () => compare(systems));
}

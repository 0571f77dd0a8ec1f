import { join } from 'node:path';
import { tokenName } from '#api/text/amounts.ts';
import { hasDefaultNetwork } from '#cli/client/resolve-node.ts';
import { displayPath, programName } from '#cli/terminal/terminal.ts';
import type { ChaosStats } from '#local-network/chaos/recorder.ts';
import type { LocalnetLayout, LocalnetStatus } from '#local-network/files.ts';
import type { LocalLoad } from '#local-network/load.ts';
import type { Localnet } from '#local-network/localnet.ts';
import type { LocalnetReport } from '#local-network/report.ts';
import { exampleCall } from '#local-network/setup/relays.ts';
import { formatTopology, withRole } from '#local-network/setup/topology.ts';
import { shellWord } from '#runtime/formats/shell.ts';
import { formatDuration } from '#runtime/logging/duration.ts';
import { formatEarnings, formatSamples } from './relay-lines.ts';
import { formatSummary, formatTable, LiveTable } from './table.ts';
import { ThroughputMeter } from './throughput.ts';

/** Each refresh fetches every node's metrics. A shorter interval would add noticeable load. */
const LIVE_MS = 1_000;
const LINE_MS = 4_000;

/** The `localnet` display: an introduction, then a live table or periodic summary lines. */
export class Screen {
  readonly #table: LiveTable;

  constructor(stream: NodeJS.WriteStream) {
    this.#table = new LiveTable(stream);
  }

  print(text: string): void {
    this.#table.print(text);
  }

  /** Prints suggested commands and file locations. Together with the table, they fit a 100 × 30 terminal. */
  introduce(layout: LocalnetLayout, status: LocalnetStatus): void {
    const here = displayPath(layout.directory);
    const program = programName();
    // `localnet` is the default directory, so commands need no --dir for it.
    const there = here === 'localnet' ? '' : ` --dir ${shellWord(here)}`;
    const selected = there === '' && !hasDefaultNetwork() ? '' : ` --dir ${shellWord(here)}`;
    const [from, to = from] = status.rehearsal?.keys ?? ['alice', 'bob'];
    const example = [`account send ${from} ${to} 1.5${tokenName().toLowerCase()} --wait`, `query balance ${to}`];
    const { nodes } = status;
    // The network tolerates the loss of one sentry, as it does that of the last of four validators.
    const victim = withRole(nodes, 'sentry')[0]?.number ?? nodes.length;
    const lines = [
      '',
      `${nodes.length === 1 ? 'One validator is' : `${formatTopology(nodes)} are`} running on this machine. Press Ctrl-C to stop. The network resumes on the next start.`,
      '',
      ...rehearsalLines(status),
      `Open in a browser: ${status.nodes[0]?.rpc_url}/`,
      '',
      'Or try these commands in another terminal, in this directory:',
      ...example.map((line) => `  ${program} ${line}${selected}`),
      `  ${program} status --node 1${there}`,
      ...(victim > 1
        ? [`  ${program} localnet node kill ${victim}${there}`, `  ${program} localnet node start ${victim}${there}`]
        : []),
      `  curl ${status.nodes[0]?.rpc_url}/v1/health`,
      ...(status.relays ? [`  ${exampleCall(status.relays)}    # sends a relay, for which a servicer is paid`] : []),
      '',
      `URLs, ports, logs and psql commands of the nodes: ${join(here, 'localnet.json')}`,
      '',
    ];
    for (const line of lines) this.print(line);
  }

  /** Displays the network until the returned function is called. That function waits for the last refresh. */
  follow(network: Localnet, load: LocalLoad | undefined): () => Promise<void> {
    const meter = new ThroughputMeter(network.status.nodes.map((node) => node.rpc_url));
    const stop = this.refresh(network.slowdown, async (isLive) => {
      const views = await network.poll();
      const tps = await meter.measure(views.map((view) => view.height));
      const { relays, nodes } = network.status;
      const earned = relays ? [formatEarnings(relays, (number) => nodes[number - 1]!.home)] : [];
      if (relays?.fisherman) earned.push(formatSamples(nodes[relays.fisherman.node - 1]!.home));
      if (isLive) return [...formatTable(views), footer(tps, load), ...earned];
      return [[formatSummary(views, tps), ...(load === undefined ? [] : [loadText(load)]), ...earned].join('  ')];
    });
    return () => stop().then(() => meter.close());
  }

  /** As `follow`, for any lines. On a terminal they replace the previous ones. */
  refresh(slowdown: number, render: (isLive: boolean) => Promise<string[]>): () => Promise<void> {
    const periodMs = Math.max(this.#table.live ? LIVE_MS : LINE_MS, slowdown * LIVE_MS);
    let stopped = false;
    let timer: NodeJS.Timeout | undefined;
    const step = async (): Promise<void> => {
      const lines = await render(this.#table.live);
      if (stopped) return;
      if (this.#table.live) this.#table.draw(lines);
      else for (const line of lines) this.print(line);
      timer = setTimeout(() => {
        current = step();
      }, periodMs);
    };
    let current = step();
    return async () => {
      stopped = true;
      clearTimeout(timer);
      await current;
    };
  }

  printReport(report: LocalnetReport): void {
    const { block_interval_ms: interval, commit_latency_ms: latency } = report;
    const nodes = report.validators + (report.sentries ?? 0) + (report.full_nodes ?? 0);
    this.print(
      `height ${report.height}: blocks and states ${report.state_hashes_equal ? 'equal' : 'NOT EQUAL'} on ${nodes} nodes`,
    );
    this.print(
      `transactions: ${report.txs_submitted} submitted, ${report.txs_committed} committed, ${report.lost_txs} lost, ${report.tps} per second`,
    );
    this.print(
      `block interval p50 ${interval.p50} ms, p99 ${interval.p99} ms; commit latency p50 ${latency.p50} ms, p99 ${latency.p99} ms`,
    );
    this.print(
      `restarts: ${report.node_restarts} nodes, ${report.actor_restarts} actors; largest node ${report.rss_mb} MB`,
    );
    if (report.chaos !== undefined) this.print(chaosText(report.chaos));
  }
}

function rehearsalLines({ rehearsal, network_id }: LocalnetStatus): string[] {
  if (rehearsal === undefined) return [];
  return [
    `This is a rehearsal with the ID ${network_id}. Its transactions are not valid on ${rehearsal.network_id}.`,
    `Throwaway keys: ${rehearsal.keys.join(', ')}`,
    '',
  ];
}

function chaosText({ seed, actor_kills, node_kills, by, recovery_ms }: ChaosStats): string {
  const faults = Object.entries(by).map(([fault, times]) => `${fault} ${times}`);
  const slowest = Object.entries(recovery_ms).map(([name, { max }]) => `${name} ${formatDuration(max)}`);
  const counts = `${actor_kills} actors and ${node_kills} nodes killed (${faults.join(', ')})`;
  return `chaos ${seed}: ${counts}; slowest recovery: ${slowest.join(', ')}`;
}

function footer(tps: number, load: LocalLoad | undefined): string {
  return `tx/s ${tps.toFixed(1)}${load === undefined ? '' : `  ${loadText(load)}`}`;
}

function loadText(load: LocalLoad): string {
  const { accepted: submitted = 0, committed = 0, unsent = 0 } = load.progress ?? {};
  return `load: ${submitted} submitted, ${committed} committed${unsent > 0 ? `, ${unsent} not sent` : ''}`;
}

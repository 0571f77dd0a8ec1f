import { homeLayout } from '#config/home-layout.ts';
import type { NodeStatus } from '#local-network/files.ts';
import { sumMetric } from '#local-network/node-observer.ts';
import type { LocalNetwork } from '#test/support/networks/local-network.ts';
import { dataOf, type ProcessSample, processSample, rootsOf, serverOf } from '../long-run/process-sample.ts';
import { measureFiles, namesIn } from '../support/files.ts';
import { ProcessTable } from '../support/processes.ts';
import { listeners } from '../support/resource-usage.ts';

/** A node that is being killed does not respond. The next sample will include it. */
const ANSWER_TIMEOUT_MS = 3_000;

/** A sample of one node. Values are null if it did not respond. */
export interface NodeSample {
  readonly node: number;
  readonly state: string;
  readonly pid: number | null;
  readonly height: number | null;
  readonly actor_restarts: number | null;
  readonly crash_reports: number;
  readonly dead_letters: number;
  readonly logs_mb: number;
  readonly database_mb: number;
}

export interface Sample {
  /** Since the beginning of the measurement. */
  readonly at_s: number;
  readonly processes: readonly ProcessSample[];
  readonly nodes: readonly NodeSample[];
  /** The number of running descendants of the command. */
  readonly descendants: number;
  /** Database servers beyond one per node, left behind by killed nodes. */
  readonly stray_servers: number;
}

export async function takeSample(network: LocalNetwork, atSeconds: number): Promise<Sample> {
  const { pid, nodes } = network.status;
  const table = new ProcessTable();
  const listening = listeners();
  const sampleOf = (name: string, pids: readonly number[]) => processSample(name, pids, table, listening);
  const servers = nodes.map((node) => serverOf(node, table));
  return {
    at_s: atSeconds,
    processes: [
      ...(pid === null ? [] : sampleOf('driver', [pid])),
      ...nodes.flatMap((node) => (node.pid === null ? [] : sampleOf(`node ${node.number}`, [node.pid]))),
      ...nodes.flatMap((node, index) => sampleOf(`database ${node.number}`, servers[index]!)),
    ],
    nodes: await Promise.all(nodes.map(nodeSample)),
    descendants: pid === null ? 0 : table.descendants(pid).length,
    stray_servers: servers.reduce((sum, pids) => sum + Math.max(0, rootsOf(pids, table).length - 1), 0),
  };
}

async function nodeSample(node: NodeStatus): Promise<NodeSample> {
  const { crashes, deadLetters, logs } = homeLayout(node.home);
  const [height, metrics] = await Promise.all([
    textFrom(`${node.rpc_url}/v1/query/height`),
    textFrom(`${node.metrics_url}/metrics`),
  ]);
  return {
    node: node.number,
    state: node.state,
    pid: node.pid,
    height: height === null ? null : (JSON.parse(height) as { height: number }).height,
    actor_restarts: metrics === null ? null : sumMetric(metrics, 'potoroo_actor_restarts_total'),
    crash_reports: namesIn(crashes).length,
    dead_letters: namesIn(deadLetters).length,
    logs_mb: megabytesIn(logs),
    database_mb: megabytesIn(dataOf(node)),
  };
}

async function textFrom(url: string): Promise<string | null> {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(ANSWER_TIMEOUT_MS) });
    return response.ok ? await response.text() : null;
  } catch {
    return null;
  }
}

function megabytesIn(directory: string): number {
  return Math.round(measureFiles(directory).bytes / 1e5) / 10;
}

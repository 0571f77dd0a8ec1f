import { join } from 'node:path';
import { homeLayout } from '../../actors/home-layout.ts';
import type { NodeStatus } from '../../local-network/files.ts';
import { sumMetric } from '../../local-network/node-observer.ts';
import { findDataDirectory } from '../../runtime/io/postgres/embedded/location.ts';
import type { LocalNetwork } from '../../test/support/networks/local-network.ts';
import { measureFiles, namesIn } from '../support/files.ts';
import { ProcessTable } from '../support/processes.ts';
import { type Listeners, listeners, type ResourceUsage, readResourceUsage, sumUsage } from './resource-usage.ts';

/** A node that is being killed does not respond. The next sample will include it. */
const ANSWER_TIMEOUT_MS = 3_000;

/** A sample of one process. A database server includes all its backends. */
export interface ProcessSample extends ResourceUsage {
  /** `driver` is the command that runs the load generator. */
  readonly name: string;
  readonly pid: number;
  /** Since the process was started. */
  readonly age_s: number;
  readonly processes: number;
}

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

/** Empty if the processes have exited. */
export function processSample(
  name: string,
  pids: readonly number[],
  table: ProcessTable,
  listening: Listeners,
): ProcessSample[] {
  const held = pids.flatMap((pid) => readResourceUsage(pid, listening) ?? []);
  const [first] = pids;
  const ageSeconds = first === undefined ? undefined : table.ageOf(first);
  if (first === undefined || ageSeconds === undefined || held.length === 0) return [];
  return [{ name, pid: first, age_s: Math.round(ageSeconds), processes: held.length, ...sumUsage(held) }];
}

/** The newest server of a node first, then its backends. */
export function serverOf(node: NodeStatus, table: ProcessTable): number[] {
  const pids = table.workingIn(dataOf(node));
  const age = (pid: number): number => table.ageOf(pid) ?? Number.POSITIVE_INFINITY;
  const server = rootsOf(pids, table).sort((a, b) => age(a) - age(b))[0];
  return server === undefined ? [] : [server, ...pids.filter((pid) => pid !== server)];
}

/** The processes whose parent is not in the list. */
function rootsOf(pids: readonly number[], table: ProcessTable): number[] {
  return pids.filter((pid) => !pids.includes(table.parentOf(pid) ?? 0));
}

export function dataOf({ home }: NodeStatus): string {
  return findDataDirectory(home) ?? join(home, 'database');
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

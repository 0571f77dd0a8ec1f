import { join } from 'node:path';
import type { Sql } from '#actors/pocket/persistence/io/pool.ts';
import { readTableSizes } from '#actors/pocket/persistence/io/pruning/disk-usage.ts';
import { listNodeActors } from '#api/routes/diagnostics.ts';
import { parseExposition } from '#load/observer/exposition.ts';
import type { NodeStatus } from '#local-network/files.ts';
import { findDataDirectory } from '#runtime/io/postgres/embedded/location.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import { openSql } from '#test/support/checks/chain-audit.ts';
import { fetchText } from '#test/support/http.ts';
import type { ProcessTable } from '../support/processes.ts';
import { countOf, pssMb, residentMb } from '../support/resource-usage.ts';
import { sum } from '../support/sums.ts';
import { measureFiles, namesIn } from './files.ts';
import type { Gauges, Problem, Work } from './sample.ts';

/** The work that a node counts itself: its metric, and the `state` label if it has one. */
const COUNTERS = {
  blocks: ['potoroo_persistence_height'],
  pruned: ['potoroo_persistence_earliest_height'],
  snapshot_height: ['potoroo_persistence_snapshot_height'],
  paid_relays: ['potoroo_miner_relays_settled_total', 'paid'],
  paid_reports: ['potoroo_fisherman_reports_total', 'paid'],
} as const satisfies Partial<Record<Work, readonly string[]>>;

export interface Reading {
  readonly gauges: Gauges;
  /** Only the parts that this node takes part in. */
  readonly work: readonly (readonly [Work, number])[];
  readonly problems: readonly Problem[];
}

/** Measures one node. */
export class Probe {
  readonly #node: NodeStatus;
  readonly #client: NodeClient;
  readonly #sql: ReturnType<typeof openSql>;
  readonly #restarts = new Map<string, number>();
  #previous: { height: number; cpuSeconds: number; atMs: number } | undefined;

  constructor(node: NodeStatus) {
    this.#node = node;
    this.#client = new NodeClient(node.rpc_url);
    this.#sql = openSql(node.psql_url!);
  }

  async read(table: ProcessTable): Promise<Reading> {
    const node = this.#node;
    const perBlock = this.#timePerBlock(Number(await this.#client.height()), table);
    const [{ actors }, metrics, tables] = await Promise.all([
      this.#client.call(listNodeActors),
      fetchText(`${node.metrics_url}/metrics`).then(parseExposition),
      readTableSizes(this.#sql as unknown as Sql),
    ]);
    const [pid, data] = [node.pid!, findDataDirectory(node.home)!];
    const database = table.workingIn(data);
    const count = (kind: 'fd' | 'task'): Record<string, number> => ({
      node: countOf(pid, kind),
      database: sum(database.map((one) => countOf(one, kind))),
    });
    const files = measureHome(node.home, data);
    const gauges: Gauges = {
      heap: byName(actors, ({ live_heap_bytes }) => megabytes(live_heap_bytes)),
      external: byName(actors, ({ external_bytes }) => megabytes(external_bytes)),
      memory: {
        node: residentMb(pid, 'VmRSS'),
        // Backends share most of their memory.
        database: sum(database.map(pssMb)),
        'node without file pages': residentMb(pid, 'RssAnon'),
      },
      descriptors: count('fd'),
      threads: count('task'),
      files: byName(files, ({ bytes }) => megabytes(bytes)),
      counts: { files: sum(files.map((file) => file.count)), 'metric series': metrics.length },
      tables: byName(tables, ({ rowBytes, indexBytes }) => megabytes(rowBytes + indexBytes)),
      block: perBlock,
    };
    const work = Object.entries<readonly string[]>(COUNTERS).flatMap(([part, [metric, state]]) =>
      metrics
        .filter(({ name, labels }) => name === metric && labels.state === state)
        .map(({ value }) => [part as Work, value] as const),
    );
    const restarted = actors.filter(({ name, restarts }) => restarts > (this.#restarts.get(name) ?? 0));
    for (const { name, restarts } of restarted) this.#restarts.set(name, restarts);
    const problems = restarted.map(({ name, last_death }) => ({
      what: `node ${node.number} restarted ${name}`,
      detail: last_death?.message ?? 'after another actor',
    }));
    return { gauges, work, problems };
  }

  async close(): Promise<void> {
    this.#client.close();
    await this.#sql.end();
  }

  /** Since the previous reading. CPU time includes the database. */
  #timePerBlock(height: number, table: ProcessTable): Gauges['block'] {
    const now = { height, cpuSeconds: table.cpuOfTree(this.#node.pid!), atMs: performance.now() };
    const before = this.#previous ?? now;
    this.#previous = now;
    const perBlock = (ms: number) => (height > before.height ? ms / (height - before.height) : null);
    return {
      'wall time': perBlock(now.atMs - before.atMs),
      'CPU time': perBlock(1_000 * (now.cpuSeconds - before.cpuSeconds)),
    };
  }
}

/** Each entry of the home. The database may be elsewhere, and its write-ahead log has a limit of its own. */
function measureHome(home: string, dataDirectory: string): { name: string; bytes: number; count: number }[] {
  const [data, wal] = [measureFiles(dataDirectory), measureFiles(join(dataDirectory, 'pg_wal'))];
  const names = namesIn(home).filter((name) => name !== 'database');
  return [
    ...names.map((name) => ({ name, ...measureFiles(join(home, name)) })),
    { name: 'database', bytes: data.bytes - wal.bytes, count: data.count - wal.count },
    { name: 'write-ahead log', ...wal },
  ];
}

function byName<T extends { name: string }>(items: readonly T[], value: (item: T) => number | null) {
  return Object.fromEntries(items.map((item) => [item.name, value(item)]));
}

function megabytes(bytes: number | null): number | null {
  return bytes === null ? null : Math.round(bytes / 1e3) / 1e3;
}

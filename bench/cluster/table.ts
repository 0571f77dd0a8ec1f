import type { LoadMetrics } from './under-load.ts';

/** The result of one workload on one system. Figures that the workload does not measure are absent. */
export interface Row extends Partial<LoadMetrics> {
  readonly measurement: string;
  readonly system: string;
}

const COLUMNS: Readonly<Record<string, (row: Row) => string | undefined>> = {
  'transfers/s': (row) => row.payments_per_s?.toFixed(0),
  'blocks/s': (row) => row.blocks_per_s?.toFixed(1),
  'cores busy': (row) => row.cores?.toFixed(2),
  'CPU per transfer, µs': (row) => row.cpu_us_per_payment?.toFixed(0),
  'latency p50, ms': (row) => row.latency_ms?.p50.toFixed(0),
  'latency p99, ms': (row) => row.latency_ms?.p99.toFixed(0),
  'longest pause, s': (row) => row.pause_s?.toFixed(1),
  'largest node, MB': (row) => row.largest_node_mb?.toFixed(0),
  'disk per transfer, B': (row) => row.disk_bytes_per_payment?.toFixed(0),
};

export function formatTable(rows: readonly Row[]): string {
  const titles = ['', ...Object.keys(COLUMNS)];
  const body = rows.map((row) => {
    const cells = Object.values(COLUMNS).map((text) => text(row)?.replace('Infinity', '–') ?? '');
    return [`${row.measurement}, ${row.system}`, ...cells];
  });
  return markdown(titles, body);
}

/** CPU time by actor, in percent. Helper threads form one group, and PostgreSQL processes another. */
export function computeCpuShares(rows: readonly Row[]): string {
  const partOf = (thread: string): string => thread.split(' ')[0]!;
  const profiled = rows.filter(({ threads }) => threads !== undefined);
  const parts = [...new Set(profiled.flatMap(({ threads = {} }) => Object.keys(threads).map(partOf)))].sort();
  const body = profiled.map(({ measurement, threads = {}, cores = 0 }) => {
    const coresOf = (part: string): number =>
      Object.entries(threads).reduce((sum, [thread, used]) => sum + (partOf(thread) === part ? used : 0), 0);
    return [measurement, ...parts.map((part) => ((100 * coresOf(part)) / cores).toFixed(0))];
  });
  return markdown(['', ...parts], body);
}

function markdown(titles: readonly string[], body: readonly string[][]): string {
  return [titles, titles.map(() => '---'), ...body].map((cells) => `| ${cells.join(' | ')} |\n`).join('');
}

/** Cores by thread, summed over all nodes. Nearly idle threads are omitted. */
export function formatProfile({ threads = {}, cores = 0 }: Row): string {
  return Object.entries(threads)
    .filter(([, used]) => used > cores / 200)
    .map(([name, used]) => `${name.padEnd(32)}${used.toFixed(3)} ${((100 * used) / cores).toFixed(1).padStart(6)} %\n`)
    .join('');
}

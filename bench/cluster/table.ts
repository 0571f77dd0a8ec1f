import { formatValue } from '#load/report/content.ts';
import { table } from '../support/table.ts';
import type { Limit, LimitEvidence } from './comparison/limit.ts';
import type { PaymentFigures } from './comparison/payments.ts';
import type { ValidatorUsage } from './window.ts';

/** The result of one workload on one system. Figures that the workload does not measure are absent. */
export interface Row extends LimitEvidence, Partial<PaymentFigures> {
  readonly measurement: string;
  readonly system: string;
  /** Those that the first validator finished. */
  readonly index_merges?: number | undefined;
  /** Only the rows of the report have it, and only those that measure the highest rate. */
  readonly limit?: Limit | undefined;
}

/** The unit and the value of each figure that a report shows. */
export const FIGURES = {
  transfers: ['tx/s', (row) => row.payments_per_s],
  reads: ['req/s', (row) => row.reads_per_s],
  'latency p50': ['ms', (row) => (row.latency_ms ?? row.payment_ms)?.p50],
  'latency p90': ['ms', (row) => row.payment_ms?.p90],
  'latency p99': ['ms', (row) => row.latency_ms?.p99],
  'mean latency': ['ms', (row) => row.payment_ms?.mean],
  'three in a row': ['ms', (row) => row.three_in_a_row_ms],
  'read p50': ['ms', (row) => row.read_latency_ms?.p50],
  'read p99': ['ms', (row) => row.read_latency_ms?.p99],
  blocks: ['per s', (row) => row.blocks_per_s],
  'longest pause': ['s', (row) => row.pause_s],
  'CPU time': ['cores', (row) => row.cores],
  'CPU time per block': ['ms', (row) => row.cpu_ms_per_block],
  'CPU time per transfer': ['µs', (row) => row.cpu_us_per_payment],
  'load generator': ['cores', (row) => row.generator_cores],
  'machine busy': ['%', (row) => row.machine_busy && 100 * row.machine_busy],
  memory: ['MB', (row) => row.largest_node_mb],
  'disk per transfer': ['B', (row) => row.disk_bytes_per_payment],
  pending: ['', (row) => row.pending],
  'index merges': ['', (row) => row.index_merges],
} satisfies Record<string, readonly [unit: string, value: (row: Row) => number | undefined]>;

/** A column for each row, without the figures that none of them has. The first line is the header. */
export function tabulateRows(rows: readonly Row[]): string[][] {
  const reasons = new Set(rows.flatMap(({ refused = {} }) => Object.keys(refused)));
  const figures = Object.entries(FIGURES).map(([name, [unit, value]]) => {
    return [unit === '' ? name : `${name}, ${unit}`, ...rows.map((row) => formatValue(value(row)))];
  });
  return [
    ['Figure', ...rows.map(({ system }) => system)],
    ['limited by', ...rows.map(({ limit }) => limit ?? '–')],
    ...figures,
    ...[...reasons].map((code) => [`refused: ${code}`, ...rows.map(({ refused }) => formatValue(refused?.[code]))]),
  ].filter(([, ...cells]) => cells.some((cell) => cell !== '–'));
}

/** The resources of each validator, and how the mean of each build differs from that of the first build. */
export function formatValidators(validators: readonly ValidatorUsage[]): string {
  const [first = '', ...others] = new Set(validators.map(({ name }) => name));
  const line = (title: string, value: (validator: ValidatorUsage) => number): string[] => {
    const meanOf = (build: string): number => {
      const values = validators.filter(({ name }) => name === build).map(value);
      return values.reduce((sum, one) => sum + one) / values.length;
    };
    const changes = others.map((build) => 100 * (meanOf(build) / meanOf(first) - 1));
    const texts = changes.map((change) =>
      Number.isFinite(change) ? `${change > 0 ? '+' : ''}${change.toFixed(1)} %` : '',
    );
    return [title, ...validators.map((validator) => value(validator).toFixed(1)), ...texts];
  };
  return table(
    ['', ...validators.map(({ name }, index) => `${index + 1}: ${name}`), ...others.map((build) => `${build}, change`)],
    [
      line('CPU time, ms/s', ({ cores }) => 1_000 * cores),
      ...partsOf(validators).map((part) => line(part, (validator) => 1_000 * coresOf(validator, part))),
      line('mean memory, MB', ({ memory_mb }) => memory_mb),
      line('peak memory, MB', ({ peak_mb }) => peak_mb),
    ],
  );
}

/** Helper threads form one group, whether or not the runtime names them, and PostgreSQL processes another. */
export function partOf(thread: string): string {
  return /^(node-)?(V8Worker|libuv-worker|DelayedTask|SignalInspect)/.test(thread) ? 'helper' : thread.split(' ')[0]!;
}

export function partsOf(profiles: readonly Pick<Row, 'threads'>[]): string[] {
  return [...new Set(profiles.flatMap(({ threads = {} }) => Object.keys(threads).map(partOf)))].sort();
}

export function coresOf({ threads = {} }: Pick<Row, 'threads'>, part: string): number {
  return Object.entries(threads).reduce((sum, [thread, used]) => sum + (partOf(thread) === part ? used : 0), 0);
}

/** Cores by thread, summed over all nodes. Nearly idle threads are omitted. */
export function formatProfile({ threads = {}, cores = 0 }: Row): string {
  return Object.entries(threads)
    .filter(([, used]) => used > cores / 200)
    .map(([name, used]) => `${name.padEnd(32)}${used.toFixed(3)} ${((100 * used) / cores).toFixed(1).padStart(6)} %\n`)
    .join('');
}

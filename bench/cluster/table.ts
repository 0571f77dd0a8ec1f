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

const COLUMNS: Readonly<Record<string, (row: Row) => string | undefined>> = {
  'transfers/s': (row) => row.payments_per_s?.toFixed(0),
  'limited by': (row) => row.limit,
  'blocks/s': (row) => row.blocks_per_s?.toFixed(2),
  'last height': (row) => row.height?.toFixed(0),
  'cores busy': (row) => row.cores?.toFixed(2),
  'load generator, cores': (row) => row.generator_cores?.toFixed(2),
  'machine busy, %': ({ machine_busy }) => (machine_busy === undefined ? undefined : (100 * machine_busy).toFixed(0)),
  'CPU per block, ms': (row) => row.cpu_ms_per_block?.toFixed(0),
  'CPU per transfer, µs': (row) => row.cpu_us_per_payment?.toFixed(0),
  pending: (row) => row.pending?.toFixed(0),
  'latency p50, ms': (row) => row.latency_ms?.p50.toFixed(0),
  'latency p99, ms': (row) => row.latency_ms?.p99.toFixed(0),
  'longest pause, s': (row) => row.pause_s?.toFixed(1),
  'largest node, MB': (row) => row.largest_node_mb?.toFixed(0),
  'index merges': (row) => row.index_merges?.toFixed(0),
  'disk per transfer, B': (row) => row.disk_bytes_per_payment?.toFixed(0),
};

const READ_COLUMNS: typeof COLUMNS = {
  'reads/s': (row) => row.reads_per_s?.toFixed(0),
  'read p50, ms': (row) => row.read_latency_ms?.p50.toFixed(1),
  'read p99, ms': (row) => row.read_latency_ms?.p99.toFixed(1),
};

const PAYMENT_COLUMNS: typeof COLUMNS = {
  payments: (row) => row.samples_ms?.single.length.toFixed(0),
  'mean, ms': (row) => row.payment_ms?.mean.toFixed(0),
  'median, ms': (row) => row.payment_ms?.p50.toFixed(0),
  'p90, ms': (row) => row.payment_ms?.p90.toFixed(0),
  'series of three': (row) => row.samples_ms?.three.length.toFixed(0),
  'three in a row, mean, ms': (row) => row.three_in_a_row_ms?.toFixed(0),
};

/** Empty if no row has single payments. */
export function formatPayments(rows: readonly Row[]): string {
  const withPayments = rows.filter(({ payment_ms }) => payment_ms !== undefined);
  return withPayments.length === 0 ? '' : formatTable(withPayments, PAYMENT_COLUMNS);
}

/** Empty if nothing was refused. */
export function formatRefusals(rows: readonly Row[]): string {
  const body = rows.flatMap(({ measurement, system, refused = {} }) =>
    Object.entries(refused).map(([reason, count]) => [`${measurement}, ${system}`, reason, `${count}`]),
  );
  return body.length === 0 ? '' : table(['', 'reason', 'refusals'], body);
}

/** Empty if no row has reads. */
export function formatReads(rows: readonly Row[]): string {
  const withReads = rows.filter(({ reads_per_s }) => reads_per_s !== undefined);
  return withReads.length === 0 ? '' : formatTable(withReads, READ_COLUMNS);
}

export function formatTable(rows: readonly Row[], columns = COLUMNS): string {
  const titles = ['', ...Object.keys(columns)];
  const body = rows.map((row) => {
    const cells = Object.values(columns).map((text) => text(row)?.replace('Infinity', '–') ?? '');
    return [`${row.measurement}, ${row.system}`, ...cells];
  });
  return table(titles, body);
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

/** CPU time by actor, in percent. */
export function computeCpuShares(rows: readonly Row[]): string {
  const parts = partsOf(rows);
  const body = rows.map((row) => [
    `${row.measurement}, ${row.system}`,
    ...parts.map((part) => ((100 * coresOf(row, part)) / (row.cores ?? 0)).toFixed(0)),
  ]);
  return table(['', ...parts], body);
}

/** Helper threads form one group, whether or not the runtime names them, and PostgreSQL processes another. */
export function partOf(thread: string): string {
  return /^(node-)?(V8Worker|libuv-worker|DelayedTask|SignalInspect)/.test(thread) ? 'helper' : thread.split(' ')[0]!;
}

function partsOf(profiles: readonly Pick<Row, 'threads'>[]): string[] {
  return [...new Set(profiles.flatMap(({ threads = {} }) => Object.keys(threads).map(partOf)))].sort();
}

function coresOf({ threads = {} }: Pick<Row, 'threads'>, part: string): number {
  return Object.entries(threads).reduce((sum, [thread, used]) => sum + (partOf(thread) === part ? used : 0), 0);
}

/** Cores by thread, summed over all nodes. Nearly idle threads are omitted. */
export function formatProfile({ threads = {}, cores = 0 }: Row): string {
  return Object.entries(threads)
    .filter(([, used]) => used > cores / 200)
    .map(([name, used]) => `${name.padEnd(32)}${used.toFixed(3)} ${((100 * used) / cores).toFixed(1).padStart(6)} %\n`)
    .join('');
}

import { percentile } from '#local-network/report.ts';
import { table } from '../support/table.ts';

interface Summary {
  readonly library: string;
  /** Absent if the library cannot run the workload. */
  readonly median?: number;
  readonly min?: number;
  readonly max?: number;
}

export interface Row {
  readonly row: string;
  readonly libraries: readonly Summary[];
  /** The median of `potoroo/actors`, divided by that of the best other library. */
  readonly beside_peers: number | undefined;
}

/** One table of the result. */
export interface Comparison {
  readonly rows: readonly Row[];
  readonly text: string;
}

interface Cell {
  readonly library: string;
  readonly isPeer: boolean;
  readonly samples: readonly number[];
}

/** @param cells begin with that of `potoroo/actors` */
export function rowOf(row: string, cells: readonly Cell[], best: (...medians: number[]) => number): Row {
  const libraries = cells.map(summarize);
  const own = libraries[0]!.median;
  const peers = libraries.filter((_, at) => cells[at]!.isPeer).map(({ median }) => median!);
  return { row, libraries, beside_peers: own && Number((own / best(...peers)).toFixed(2)) };
}

function summarize({ library, samples }: Cell): Summary {
  if (samples.length === 0) return { library };
  const values = samples.map((value) => Number(value.toPrecision(3)));
  return { library, median: percentile(values, 50), min: Math.min(...values), max: Math.max(...values) };
}

export function compare(subject: string, rows: readonly Row[]): Comparison {
  const cells = rows.map(({ row, libraries, beside_peers }) => [
    row,
    ...libraries.map(({ median, min, max }) => (median === undefined ? '' : `${median} (${min} to ${max})`)),
    beside_peers ?? '',
  ]);
  const head = ['', ...rows[0]!.libraries.map(({ library }) => library), '÷ the best peer'];
  return { rows, text: `${subject}: the median, and the range of the samples.\n\n${table(head, cells)}` };
}

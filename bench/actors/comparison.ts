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
  /** By their titles. */
  readonly ratios: Readonly<Record<string, number>>;
}

/** One table of the result. */
export interface Comparison {
  readonly rows: readonly Row[];
  readonly text: string;
}

interface Cell {
  readonly library: string;
  readonly samples: readonly number[];
}

/** The median of one library, divided by the best median of some others. */
export interface Ratio {
  readonly title: string;
  readonly own: string;
  readonly peers: readonly string[];
}

export function rowOf(
  row: string,
  cells: readonly Cell[],
  ratios: readonly Ratio[],
  best: (...medians: number[]) => number,
): Row {
  const libraries = cells.map(summarize);
  const medianOf = (name: string): number => libraries.find(({ library }) => library === name)!.median!;
  const compute = ({ own, peers }: Ratio): number => Number((medianOf(own) / best(...peers.map(medianOf))).toFixed(2));
  return { row, libraries, ratios: Object.fromEntries(ratios.map((ratio) => [ratio.title, compute(ratio)])) };
}

function summarize({ library, samples }: Cell): Summary {
  if (samples.length === 0) return { library };
  const values = samples.map((value) => Number(value.toPrecision(3)));
  return { library, median: percentile(values, 50), min: Math.min(...values), max: Math.max(...values) };
}

export function compare(subject: string, rows: readonly Row[]): Comparison {
  const cells = rows.map(({ row, libraries, ratios }) => [
    row,
    ...libraries.map(({ median, min, max }) => (median === undefined ? '' : `${median} (${min} to ${max})`)),
    ...Object.values(ratios),
  ]);
  const head = ['', ...rows[0]!.libraries.map(({ library }) => library), ...Object.keys(rows[0]!.ratios)];
  return { rows, text: `${subject}: the median, and the range of the samples.\n\n${table(head, cells)}` };
}

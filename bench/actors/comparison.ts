import { percentile } from '#local-network/report.ts';
import { table } from '../support/table.ts';

interface Summary {
  readonly library: string;
  readonly median: number;
  readonly min: number;
  readonly max: number;
}

export interface Row {
  readonly row: string;
  readonly libraries: readonly Summary[];
  /** The median of `potoroo/actors`, divided by that of the best other library. */
  readonly beside_peers: number;
}

/** One table of the result. */
export interface Comparison {
  readonly rows: readonly Row[];
  readonly text: string;
}

export function summarize(library: string, samples: readonly number[]): Summary {
  const values = samples.map((value) => Number(value.toPrecision(3)));
  return { library, median: percentile(values, 50), min: Math.min(...values), max: Math.max(...values) };
}

export function compare(subject: string, rows: readonly Row[]): Comparison {
  const cells = rows.map(({ row, libraries, beside_peers }) => [
    row,
    ...libraries.map(({ median, min, max }) => `${median} (${min} to ${max})`),
    beside_peers,
  ]);
  const head = ['', ...rows[0]!.libraries.map(({ library }) => library), '÷ the best peer'];
  return { rows, text: `${subject}: the median, and the range of the samples.\n\n${table(head, cells)}` };
}

import { mean, sum } from '../support/sums.ts';
import { table } from '../support/table.ts';
import { isCeiling } from './comparison/limit.ts';
import { PEERS } from './systems.ts';
import type { Row } from './table.ts';

type Named = Pick<Row, 'measurement' | 'system' | 'limit'>;

/** A figure to compare between systems, from the rows of one measurement. */
export type Headline<R> = readonly [title: string, measurement: string, value: (row: R) => number | undefined];

export interface Ratio {
  readonly figure: string;
  readonly systems: string;
  readonly ratio: number;
  /** Null with fewer than two rounds. */
  readonly spread: Spread | null;
}

interface Spread {
  readonly standard_error: number;
  /** The extremes of the single rounds. */
  readonly lowest: number;
  readonly highest: number;
}

/**
 * Each runtime's figures divided by each peer's, and the first runtime's divided by those of the others. A row that met a
 * ceiling has no ratio, because it measured the ceiling. Nor has a measurement that one of the two left out.
 * @param turns what the rows are made of. The nth turns of the systems in a measurement form a round
 */
export function computeRatios<R extends Named>(
  rows: readonly R[],
  headlines: readonly Headline<R>[],
  turns: readonly R[],
): Ratio[] {
  const names = [...new Set(rows.map(({ system }) => system))];
  const runtimes = names.filter((system) => !PEERS.includes(system));
  const peers = PEERS.filter((peer) => names.includes(peer));
  const pairs = [
    ...peers.flatMap((peer) => runtimes.map((one) => [one, peer, `${one} ÷ ${peer}`] as const)),
    ...runtimes.slice(1).map((one) => [runtimes[0]!, one, `${runtimes[0]} ÷ ${one}`] as const),
  ];
  return headlines.flatMap(([figure, measurement, value]) =>
    pairs.flatMap(([one, other, systems]) => {
      const isCompared = (row: R): boolean => row.measurement === measurement && [one, other].includes(row.system);
      const compared = rows.filter(isCompared);
      if (compared.length < 2 || compared.some(({ limit }) => isCeiling(limit))) return [];
      const divide = (all: readonly R[]): number[] => {
        const valuesOf = (system: string): number[] =>
          all
            .filter((row) => row.measurement === measurement && row.system === system)
            .map((row) => value(row) ?? Number.NaN);
        const divisors = valuesOf(other);
        return valuesOf(one).map((dividend, at) => dividend / divisors[at]!);
      };
      return divide(rows).map((ratio) => ({ figure, systems, ratio, spread: computeSpread(ratio, divide(turns)) }));
    }),
  );
}

/** Works on logarithms, so that twice and half are equally far off. A turn without a block has no usable ratio. */
function computeSpread(ratio: number, rounds: readonly number[]): Spread | null {
  const usable = rounds.filter((one) => one > 0 && Number.isFinite(one));
  if (usable.length < 2) return null;
  const logs = usable.map(Math.log);
  const variance = sum(logs.map((log) => (log - mean(logs)) ** 2)) / (logs.length - 1);
  const standard_error = ratio * Math.sqrt(variance / logs.length);
  return { standard_error, lowest: Math.min(...usable), highest: Math.max(...usable) };
}

/** A row for each figure, and a column for each pair of systems. The first row is the header. */
export function tabulateRatios(ratios: readonly Ratio[]): string[][] {
  const figures = [...new Set(ratios.map(({ figure }) => figure))];
  const pairs = [...new Set(ratios.map(({ systems }) => systems))];
  const body = figures.map((title) => [
    title,
    ...pairs.map((pair) => formatRatio(ratios.find(({ figure, systems }) => figure === title && systems === pair))),
  ]);
  return [['Figure', ...pairs], ...body];
}

/** The same in Markdown. Empty if there is nothing to compare. */
export function formatRatios<R extends Named>(
  rows: readonly R[],
  headlines: readonly Headline<R>[],
  turns: readonly R[] = [],
): string {
  const [head, ...body] = tabulateRatios(computeRatios(rows, headlines, turns));
  return body.length === 0 ? '' : `\n${table(head!, body)}`;
}

function formatRatio(found: Ratio | undefined): string {
  if (found === undefined) return '–';
  const { ratio, spread } = found;
  if (spread === null) return ratio.toFixed(2);
  const { standard_error, lowest, highest } = spread;
  return `${ratio.toFixed(2)} ± ${standard_error.toFixed(2)} (${lowest.toFixed(2)} to ${highest.toFixed(2)})`;
}

import type { Run } from '../record/run.ts';
import { formatError, formatValue } from './content.ts';
import { COMMITTED, type Estimate, estimateFigures } from './estimates.ts';
import { describeSetup } from './setup.ts';

/** Student's t for 99 %, from 2 batches to 10. At 95 %, one of four figures would too often be a false positive. */
const CRITICAL_T = [63.66, 9.92, 5.84, 4.6, 4.03, 3.71, 3.5, 3.36, 3.25];
/** Batches do not show how a machine drifts between runs, so a smaller change is always noise. */
const MIN_CHANGE = 0.02;
/** If errors hide a larger change, the runs do not show that the figure is unchanged. */
const MAX_NOISE = 0.25;

export interface Difference {
  readonly name: string;
  readonly first: Estimate;
  readonly second: Estimate;
  /** 0.1 if the second is 10 % higher. Null if the first is 0. */
  readonly change: number | null;
  /** Of the second run. */
  readonly verdict: 'better' | 'worse' | 'noise' | 'unknown';
}

export interface Comparison {
  readonly sentence: string;
  readonly figures: readonly Difference[];
  /** The versions, settings and machines that differ. */
  readonly differences: readonly { name: string; first: string; second: string }[];
}

/** The text calls the first run A, and the second B. */
export function compareRuns(first: Run, second: Run): Comparison {
  const figures = compareEstimates(estimateFigures(first), estimateFigures(second));
  const [one, other] = [describeSetup(first), describeSetup(second)];
  const differences = Object.keys(one).flatMap((name) =>
    one[name] === other[name] ? [] : { name, first: one[name]!, second: other[name]! },
  );
  const clauses = Object.entries({
    better: 'B is better than A in',
    worse: 'B is worse than A in',
    unknown: 'There is too little data to compare',
  });
  const findings = clauses.flatMap(([verdict, opening]) => {
    const found = figures.filter((figure) => figure.verdict === verdict);
    const names = found.map(
      ({ name, change }) => `${name.replace(/^.[a-z]/, (start) => start.toLowerCase())} (${formatChange(change)})`,
    );
    return found.length === 0 ? [] : `${opening} ${new Intl.ListFormat('en').format(names)}.`;
  });
  return { sentence: findings.join(' ') || 'The differences between A and B are noise.', figures, differences };
}

/** The figures that both runs have. */
export function compareEstimates(firsts: readonly Estimate[], seconds: readonly Estimate[]): Difference[] {
  return firsts.flatMap((first) => {
    const second = seconds.find(({ name }) => name === first.name);
    if (second === undefined) return [];
    const change = first.value === 0 ? null : second.value / first.value - 1;
    return { name: first.name, first, second, change, verdict: judgeDifference(first, second) };
  });
}

function judgeDifference(first: Estimate, second: Estimate): Difference['verdict'] {
  if (first.standard_error === null || second.standard_error === null) return 'unknown';
  const t = CRITICAL_T[Math.min(first.batches, second.batches) - 2] ?? CRITICAL_T.at(-1)!;
  const margin = Math.max(t * Math.hypot(first.standard_error, second.standard_error), MIN_CHANGE * first.value);
  const distance = Math.abs(second.value - first.value);
  if (distance <= margin) return distance > MAX_NOISE * Math.min(first.value, second.value) ? 'unknown' : 'noise';
  return second.value > first.value === (first.name === COMMITTED) ? 'better' : 'worse';
}

export function formatChange(change: number | null): string {
  return change === null ? '–' : `${change < 0 ? '-' : '+'}${Math.abs(100 * change).toFixed(1)} %`;
}

/** Rows of text. The first is the header. */
export function tabulateComparison({ figures }: Comparison): string[][] {
  const format = ({ value, standard_error }: Estimate): string =>
    formatValue(value) + (standard_error === null ? '' : ` ±${formatError(standard_error)}`);
  const rows = figures.map(({ name, first, second, change, verdict }) => [
    `${name}, ${first.unit}`,
    format(first),
    format(second),
    `${formatChange(change)} ${verdict}`,
  ]);
  return [['Figure', 'A', 'B', 'Change'], ...rows];
}

/** The README's plot of Potoroo beside its peers. */
import { formatValue } from '#load/report/content.ts';
import { type RatioBar, renderRatioChart } from '../../support/ratio-chart.ts';
import { PEERS } from '../systems.ts';
import { FIGURES } from '../table.ts';
import type { Result } from './report.ts';

const PLOTTED: readonly (readonly [measurement: string, figure: keyof typeof FIGURES, label: string])[] = [
  ['saturated', 'transfers', 'Transfers per second, in bulk'],
  ['first minute', 'transfers', 'The same in the first minute after a start'],
  ['alone', 'transfers', 'The same with one validator'],
  ['wallets', 'transfers', 'Transfers per second from waiting wallets'],
  ['catch-up', 'blocks', 'Blocks per second in block sync'],
  ['catch-up on full blocks', 'transfers', 'Transfers per second in a sync of full blocks'],
  ['saturated', 'memory', 'Memory of the largest node at full load'],
  ['balance reads', 'reads', 'Balance reads per second, under load'],
  ['light', 'latency p50', 'Time to commit at 50 transfers/s'],
  ['light', 'CPU time', 'CPU time at 50 transfers/s'],
  ['quiet', 'latency p50', 'Time to commit on a quiet chain'],
  ['idle', 'memory', 'Memory of the largest node, idle'],
];
const RATES: ReadonlySet<keyof typeof FIGURES> = new Set(['transfers', 'reads', 'blocks']);

/** Plots the first system, and leaves out the figures that have no ratio. */
export function plotComparison(result: Pick<Result, 'rows' | 'ratios'>): string {
  const groups = PEERS.flatMap((peer) => {
    const bars = compareWith(peer, result);
    return bars.length === 0 ? [] : [`Potoroo : ${peer}`, ...bars];
  });
  return renderRatioChart('Bars point right where Potoroo is better. Marks are two standard errors', groups);
}

function compareWith(peer: string, { rows, ratios }: Pick<Result, 'rows' | 'ratios'>): RatioBar[] {
  const ours = rows[0]?.system;
  return PLOTTED.flatMap(([measurement, name, label]): RatioBar[] => {
    const found = ratios.find(
      ({ figure, systems }) => figure === `${measurement}, ${name}` && systems === `${ours} ÷ ${peer}`,
    );
    if (found === undefined) return [];
    const [unit, value] = FIGURES[name];
    const figureOf = (system: string | undefined) =>
      value(rows.find((row) => row.measurement === measurement && row.system === system)!);
    const ratio = RATES.has(name) ? found.ratio : 1 / found.ratio;
    // The standard error was computed from logarithms.
    const margin = Math.exp((2 * (found.spread?.standard_error ?? 0)) / found.ratio);
    const verdict = ratio / margin > 1 ? 'good' : ratio * margin < 1 ? 'bad' : 'even';
    const note = `${formatValue(figureOf(ours))} : ${formatValue(figureOf(peer), unit)}`;
    return [{ label, ratio, verdict, marks: [ratio / margin, ratio * margin], note }];
  });
}

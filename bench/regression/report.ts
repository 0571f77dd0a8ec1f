import { pairOf, SIDES } from '../support/comparison.ts';
import { mean } from '../support/sums.ts';
import { table, whole } from '../support/table.ts';
import {
  type Estimate,
  estimateChange,
  isClearRegression,
  isDecided,
  isRegression,
  isResolved,
  LIMIT,
  RESOLUTION,
} from './estimate.ts';
import { type NetworkRun, RATES, type Usage } from './network.ts';

type LoadName = keyof typeof RATES;

const TITLES = {
  light_cpu_ms_per_s: `CPU time at ${whole(RATES.light)} transfers/s, ms/s`,
  heavy_cpu_ms_per_s: `CPU time at ${whole(RATES.heavy)} transfers/s, ms/s`,
  idle_memory_mb: 'idle memory, MB',
};
type FigureName = keyof typeof TITLES;
const COLUMNS = [...SIDES, 'change, %', 'standard error, %'];

export interface Report {
  readonly regression: boolean;
  /** False if the verdict could be noise. */
  readonly resolved: boolean;
  /** Only these decide the verdict. */
  readonly figures: Readonly<Record<FigureName, Estimate>>;
  /** CPU time in ms/s, of the threads that ran in every validator. */
  readonly threads: Readonly<Record<LoadName, Readonly<Record<string, Estimate>>>>;
  readonly runs: readonly NetworkRun[];
}

export function computeReport(runs: readonly NetworkRun[]): Report {
  const estimate = (phase: keyof NetworkRun, value: (usage: Usage) => number): Estimate =>
    estimateChange(runs.map((run) => pairOf((side) => run[phase][side].map(value))));
  const byThread = (load: LoadName): Record<string, Estimate> => {
    const all = runs.flatMap((run) => SIDES.flatMap((side) => run[load][side]));
    const names = Object.keys(all[0]!.threads).filter((name) => all.every(({ threads }) => name in threads));
    return Object.fromEntries(names.map((name) => [name, estimate(load, ({ threads }) => 1_000 * threads[name]!)]));
  };
  const figures = {
    light_cpu_ms_per_s: estimate('light', ({ cores }) => 1_000 * cores),
    heavy_cpu_ms_per_s: estimate('heavy', ({ cores }) => 1_000 * cores),
    idle_memory_mb: estimate('idle', ({ memory_mb }) => memory_mb),
  };
  const cpu = [figures.light_cpu_ms_per_s, figures.heavy_cpu_ms_per_s];
  const hasGrown = isClearRegression(figures.idle_memory_mb);
  const threads = { light: byThread('light'), heavy: byThread('heavy') };
  return {
    regression: hasGrown || cpu.some(isRegression),
    resolved: hasGrown || isDecided(cpu),
    figures,
    threads,
    runs,
  };
}

export function formatFigures({ figures }: Report): string {
  const rows = Object.entries(figures).map(([name, estimate]) => [
    TITLES[name as FigureName],
    ...formatEstimate(estimate),
    formatVerdict(name as FigureName, estimate),
  ]);
  return table(['one validator', ...COLUMNS, ''], rows);
}

export function formatReport(report: Report): string {
  const verdict = report.regression ? 'Regression' : 'No regression';
  const doubt = report.resolved
    ? ''
    : ` The error is too large to resolve ${100 * RESOLUTION} %. Repeat with more \`--runs\` or \`--seconds\`.`;
  const conclusion = `**${verdict}.** The limit is a rise of ${100 * LIMIT} %.${doubt}\n`;
  return [conclusion, formatFigures(report), formatThreads(report, 'light'), formatThreads(report, 'heavy')].join('\n');
}

function formatVerdict(name: FigureName, estimate: Estimate): string {
  if (name === 'idle_memory_mb') return isClearRegression(estimate) ? 'regression' : 'ok';
  return `${isRegression(estimate) ? 'regression' : 'ok'}${isResolved(estimate) ? '' : ', unresolved'}`;
}

function formatThreads({ threads, runs }: Report, load: LoadName): string {
  const rate = whole(mean(runs.map((run) => run[load].transfers_per_s)));
  const rows = Object.entries(threads[load]).map(([name, estimate]) => [name, ...formatEstimate(estimate)]);
  return `CPU time by thread, while ${rate} transfers/s were committed:\n\n${table(['ms/s', ...COLUMNS], rows)}`;
}

function formatEstimate({ baseline, candidate, change, error }: Estimate): string[] {
  const signed = `${change > 0 ? '+' : ''}${(100 * change).toFixed(1)}`;
  return [baseline.toFixed(1), candidate.toFixed(1), signed, (100 * error).toFixed(1)];
}

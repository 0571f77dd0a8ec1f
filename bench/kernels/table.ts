import { describeMachine, today } from '../support/measure.ts';
import { table, whole } from '../support/table.ts';
import type { Row } from './row.ts';

/** The Markdown report: a table of ratios, then the timings of all candidates. */
export function formatKernelReport(rows: readonly Row[]): string {
  return `# Kernels, ${today()}

${describeMachine()}, one core.

The ratio is the speedup over the baseline in the same run. Published Go figures are scaled by the speed of \`createHash\` in
this run. Missed targets are marked.

${table(['id', 'work', 'operations/s', 'baseline', 'ratio', 'target'], rows.map(summary))}
## Side by side

Time per operation in ns, for the median round and the best round.

${table(['id', 'candidate', 'median', 'best'], rows.flatMap(details))}`;
}

function summary({ id, work, ops_per_s, against, ratio, at_least }: Row): (string | number)[] {
  const missed = ratio < at_least ? ' (missed)' : '';
  return [id, work, ops_per_s === 0 ? '' : whole(ops_per_s), against, `${ratio.toFixed(2)}${missed}`, at_least];
}

function details({ id, candidates }: Row): string[][] {
  return candidates.map(({ name, median_ns, best_ns }) => [id, name, median_ns.toFixed(1), best_ns.toFixed(1)]);
}

import { describeMachine, type Machine } from '../support/measure.ts';
import type { Row } from './row.ts';

export interface KernelResult {
  readonly date: string;
  readonly machine: Machine;
  readonly rows: readonly Row[];
}

/** The Markdown report: a table of ratios, then the timings of all candidates. */
export function formatKernelReport({ date, machine, rows }: KernelResult): string {
  return `# Kernels, ${date}

${describeMachine(machine)}, one core.

The ratio is the speedup over the baseline in the same run. Published Go figures are scaled by the speed of \`createHash\` in
this run. Missed targets are marked.

| id | work | operations/s | baseline | ratio | target |
| --- | --- | --- | --- | --- | --- |
${rows.map(line).join('\n')}

## Side by side

Time per operation in ns, for the median round and the best round.

| id | candidate | median | best |
| --- | --- | --- | --- |
${rows.flatMap(details).join('\n')}
`;
}

function line({ id, work, ops_per_s, against, ratio, at_least }: Row): string {
  const missed = ratio < at_least ? ' (missed)' : '';
  const rate = ops_per_s === 0 ? '' : Math.round(ops_per_s).toLocaleString('en');
  return `| ${id} | ${work} | ${rate} | ${against} | ${ratio.toFixed(2)}${missed} | ${at_least} |`;
}

function details({ id, candidates }: Row): string[] {
  return candidates.map(
    ({ name, median_ns, best_ns }) => `| ${id} | ${name} | ${median_ns.toFixed(1)} | ${best_ns.toFixed(1)} |`,
  );
}

import type { Run } from '../record/run.ts';
import { judge } from '../verdict/verdict.ts';
import { compareRuns, formatChange, tabulateComparison } from './compare.ts';
import { formatError, formatValue } from './content.ts';
import { estimateFigures } from './estimates.ts';
import { renderPage } from './html.ts';
import { plotRuns, plotUsage } from './plots.ts';
import { describeSetup } from './setup.ts';
import { tabulateCounts, tabulateRun } from './tables.ts';

const titleOf = ({ name, started_at }: Run): string => `${name}, ${started_at.slice(0, 16).replace('T', ' ')} UTC`;

/** The HTML file of a run. */
export function renderReport(run: Run): string {
  const verdict = judge(run);
  const subjects = [{ run, step: verdict.step, prefix: '' }];
  const setup = [['Setting', 'Value'], ...Object.entries(describeSetup(run))];
  const nodes = [
    ['Name', 'URL', 'Version'],
    ...run.environment.nodes.map(({ name, url, version }) => [name, url, version]),
  ];
  return renderPage({
    title: `Potoroo benchmark: ${titleOf(run)}`,
    sentence: verdict.sentence,
    notes: [...verdict.failures.map(({ message }) => `Failed: ${message}.`), ...verdict.notes],
    tiles: estimateFigures(run, verdict).map(({ name, value, unit, standard_error }) => [
      name,
      formatValue(value, unit),
      standard_error === null ? '' : `standard error ${formatError(standard_error)}`,
    ]),
    sections: {
      'Rate, latency and blocks': plotRuns(subjects),
      'Inside the nodes': plotUsage(subjects),
      Counts: [tabulateCounts(subjects), ...tabulateRun(run)],
      Setup: [
        { title: 'Versions, settings and machine', table: setup, isText: true },
        { title: `Nodes of ${run.environment.network.id}`, table: nodes, isText: true },
      ],
    },
  });
}

/** The HTML file that compares two runs. */
export function renderComparison(first: Run, second: Run): string {
  const comparison = compareRuns(first, second);
  const subjects = [first, second].map((run, at) => ({ run, ...judge(run), prefix: `${'AB'[at]}: ` }));
  const differences = comparison.differences.map(({ name, first, second }) => [name, first, second]);
  const shared = Object.entries(describeSetup(first)).filter(([name]) => !differences.some(([one]) => one === name));
  const note =
    '± is the standard error, from batches of intervals. Runs on a shared machine vary more, so repeat a close result.';
  return renderPage({
    title: `Potoroo benchmark: ${first.name} and ${second.name}`,
    sentence: comparison.sentence,
    notes: [
      ...subjects.map(({ prefix, run, sentence }) => `${prefix}${titleOf(run)}. ${sentence}`),
      differences.length === 0
        ? 'Their versions, settings and machines are the same.'
        : `Their setups differ: ${differences.map(([name]) => name!.toLowerCase()).join(', ')}.`,
    ],
    tiles: comparison.figures.map(({ name, change, verdict }) => [name, formatChange(change), verdict]),
    sections: {
      Figures: [{ title: 'B against A', note, table: tabulateComparison(comparison) }, tabulateCounts(subjects)],
      'Rate, latency and blocks': plotRuns(subjects),
      'Inside the nodes': plotUsage(subjects),
      Setup: [
        { title: 'What differs', table: [['Setting', 'A', 'B'], ...differences], isText: true },
        { title: 'The same in both', table: [['Setting', 'Value'], ...shared], isText: true },
      ],
    },
  });
}

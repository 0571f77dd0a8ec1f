import type { Step } from '../record/run.ts';
import { sumOf } from './step.ts';

export function formatNumber(value: number): string {
  return value.toLocaleString('en-US', { maximumFractionDigits: value < 10 ? 2 : 0 });
}

export function formatPercent(share: number): string {
  return `${Math.round(100 * share)} %`;
}

/** Each way in which requests failed, such as `3 pending`. Empty if none did. */
export function listProblems(steps: readonly Step[]): string[] {
  const refusals = steps.flatMap(({ transactions }) => Object.entries(transactions.refused));
  const [commonest] = refusals.toSorted(([, a], [, b]) => b - a)[0] ?? [];
  const counts: [number, string][] = [
    [sumOf(refusals, ([, count]) => count), `refused (most with code ${commonest})`],
    ...(['lost', 'pending', 'unanswered', 'unsent'] as const).map((name): [number, string] => [
      sumOf(steps, ({ transactions }) => transactions[name]),
      name,
    ]),
    [sumOf(steps, ({ reads }) => reads.offered - reads.answered), 'failed reads'],
  ];
  return counts.filter(([count]) => count > 0).map(([count, name]) => `${formatNumber(count)} ${name}`);
}

import type { Run, RunStep } from '../record/run.ts';
import { achievedRate, holds, latencyMs, sumOf } from '../verdict/step.ts';
import { type Card, formatValue } from './content.ts';
import type { Subject } from './plots.ts';

function countsOf({ transactions, reads }: RunStep): Record<string, number> {
  const { offered, unsent, refused, unanswered, accepted, committed, lost, pending } = transactions;
  return {
    ...{ offered, unsent, unanswered, refused: sumOf(Object.values(refused), Number) },
    ...Object.fromEntries(Object.entries(refused).map(([code, count]) => [`refused with ${code}`, count])),
    ...{ accepted, committed, pending, lost },
    ...(reads.offered > 0 && { 'reads offered': reads.offered, 'reads answered': reads.answered }),
  };
}

export function tabulateCounts(subjects: readonly Subject[]): Card {
  const columns = subjects.map(({ run, prefix }) => ({ title: `${prefix}whole run`, counts: run.steps.map(countsOf) }));
  if (subjects.length === 1) columns.unshift({ title: 'result', counts: [countsOf(subjects[0]!.step)] });
  const names = new Set(columns.flatMap(({ counts }) => counts.flatMap(Object.keys)));
  const rows = [...names].map((name) => [
    name,
    ...columns.map(({ counts }) => formatValue(sumOf(counts, (one) => one[name] ?? 0))),
  ]);
  return { title: 'Transactions', table: [['Outcome', ...columns.map(({ title }) => title)], ...rows] };
}

/** The steps, and the funds of a run that has them. */
export function tabulateRun(run: Run): Card[] {
  const steps = run.steps.map((step) => [
    formatValue(step.rate, 'req/s'),
    formatValue(achievedRate(run, step), 'tx/s'),
    formatValue(latencyMs(step, 99), 'ms'),
    step.is_warm_up ? 'warm-up' : holds(run, step) ? 'yes' : 'no',
  ]);
  const { funds } = run;
  const amounts = funds && { 'stated limit': funds.max_cost, fees: funds.fees, 'not yet returned': funds.outstanding };
  return [
    { title: 'Steps', table: [['Offered', 'Committed', 'p99', 'Held'], ...steps] },
    {
      title: 'Funds',
      table: [
        ['Amount', `${funds?.denom}`],
        ...Object.entries(amounts ?? {}).map(([name, text]) => [name, BigInt(text).toLocaleString('en')]),
      ],
    },
  ];
}

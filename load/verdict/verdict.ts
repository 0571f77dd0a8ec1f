/** What a run shows, for the summary, the report and the exit code. */
import { formatDuration } from '#runtime/logging/duration.ts';
import type { Run, RunStep } from '../record/run.ts';
import { type CrashCost, crashCosts } from './crash-cost.ts';
import { findLimit, type Limit } from './limit.ts';
import { achievedRate, holds, isComplete, isP99Met, isRateMet, latencyMs, sumOf } from './step.ts';
import { formatNumber, formatPercent, listProblems } from './text.ts';

const CAUSES = { generator: 'the load generator', blocks: 'the capacity of blocks', nodes: 'the nodes' };

type Busiest = Record<'stage' | 'actor', { name: string; node: string; value: number } | null>;

export interface Verdict {
  readonly sentence: string;
  /** The limit, the busiest stage and actor, and each crash, as sentences. */
  readonly notes: readonly string[];
  /** The measured step. Of a search, the highest that holds, or the lowest if none does. */
  readonly step: RunStep;
  readonly holds: boolean;
  /** Committed transactions per second. */
  readonly achieved_rate: number;
  readonly p99_ms: number | null;
  /** Of the step if it does not hold, or else of the next higher one of a search. */
  readonly limit: Limit | null;
  /** A stage's value is its share of the time, and an actor's is in cores. */
  readonly busiest: Busiest;
  readonly crashes: readonly CrashCost[];
  /** Any of them fails the run. */
  readonly failures: readonly { code: string; message: string }[];
}

export function judge(run: Run): Verdict {
  const measured = run.steps.filter(({ is_warm_up }) => !is_warm_up).sort((a, b) => a.rate - b.rate);
  // A run that was interrupted may have only its warm-up.
  const step = measured.findLast((one) => holds(run, one)) ?? measured[0] ?? run.steps[0]!;
  const isHeld = holds(run, step);
  const limited = isHeld ? measured.find(({ rate }) => rate > step.rate) : step;
  const figures = {
    step,
    holds: isHeld,
    achieved_rate: achievedRate(run, step),
    p99_ms: latencyMs(step, 99),
    limit: limited === undefined ? null : findLimit(run, limited),
    busiest: { stage: findBusiest(step, 'stages'), actor: findBusiest(step, 'cores') },
    crashes: crashCosts(run),
  };
  const failures = listFailures(run, figures);
  return { sentence: describe(run, figures), notes: listNotes(figures), ...figures, failures };
}
type Figures = Omit<Verdict, 'sentence' | 'notes' | 'failures'>;

function findBusiest({ usage }: RunStep, field: 'stages' | 'cores'): Busiest['stage'] {
  const all = (usage?.nodes ?? []).flatMap((node) =>
    Object.entries(node[field]).map(([name, value]) => ({ name, node: node.name, value })),
  );
  const named = all.filter(({ name, value }) => value > 0 && name !== 'other' && name !== 'database');
  return named.sort((a, b) => b.value - a.value)[0] ?? null;
}

function listFailures(run: Run, { step, holds, achieved_rate, p99_ms }: Figures): Verdict['failures'] {
  const { max_p99_ms, min_rate, is_search } = run.settings;
  const failures: { code: string; message: string }[] = [];
  const fail = (code: string, message: string): void => void failures.push({ code, message });
  const lost = sumOf(run.steps, ({ transactions }) => transactions.lost);
  if (lost > 0)
    fail('BENCH_TRANSACTIONS_LOST', `${formatNumber(lost)} accepted transactions were lost. See the nodes' logs`);
  for (const { actor, node } of run.crashes.filter(({ recovery_ms }) => recovery_ms === null))
    fail('ACTOR_NOT_RECOVERED', `${actor} of ${node} did not recover. See its log`);
  if (!isP99Met(run, step)) {
    const seen = isComplete(step) ? `the p99 was ${formatNumber(p99_ms ?? 0)} ms` : 'over 1 % of the requests failed';
    fail('BENCH_P99_EXCEEDED', `${seen}, and --max-p99 is ${max_p99_ms} ms`);
  }
  if (achieved_rate < (min_rate ?? 0))
    fail(
      'BENCH_RATE_TOO_LOW',
      `${formatNumber(achieved_rate)} transactions per second were committed, and --min-rate is ${min_rate}`,
    );
  else if (is_search && !holds) fail('BENCH_RATE_TOO_LOW', 'no rate of the search held. Begin with a lower --rate');
  return failures;
}

function describe(run: Run, { step, holds, achieved_rate, p99_ms, limit, crashes }: Figures): string {
  const { is_search, max_p99_ms, min_rate } = run.settings;
  const { transactions, reads, seconds } = step;
  const done =
    transactions.offered === 0 && reads.offered > 0
      ? `answered ${formatNumber(reads.answered / seconds)} reads per second`
      : `committed ${formatNumber(achieved_rate)} transactions per second`;
  const clauses = [`The network ${done}${p99_ms === null ? '' : ` with a p99 of ${formatDuration(p99_ms)}`}`];
  if (step.is_warm_up) clauses.push(' in the warm-up, and the run ended before it measured anything');
  else if (!isRateMet(run, step)) clauses.push(`, and missed the rate of ${formatNumber(step.rate)}`);
  else if (!holds) clauses.push(`, above the allowed ${formatDuration(max_p99_ms)}`);
  else if (is_search)
    clauses.push(limit === null ? ', and the search ended before it found the limit' : ', the highest rate that held');
  if (achieved_rate < (min_rate ?? 0)) clauses.push(`; ${formatNumber(min_rate!)} per second were required`);
  if (limit !== null) clauses.push(`; the limit was ${CAUSES[limit.cause]}`);
  // A search overloads its higher steps on purpose. Only a loss counts there.
  const problems = listProblems(run.steps.filter((one) => !is_search || one === step || one.transactions.lost > 0));
  const down = crashes.filter(({ recovery_ms }) => recovery_ms === null).length;
  if (problems.length > 0) clauses.push(`; of the requests: ${problems.join(', ')}`);
  if (down > 0) clauses.push(`; ${down} of ${crashes.length} killed actors did not recover`);
  else if (crashes.length > 0 && run.steps.every(({ transactions: { accepted, committed } }) => accepted === committed))
    clauses.push(`; nothing was lost in ${crashes.length} ${crashes.length === 1 ? 'crash' : 'crashes'}`);
  return `${clauses.join('')}.`;
}

function listNotes({ limit, busiest: { stage, actor }, crashes }: Figures): string[] {
  const beside = (ms: number | null, usualMs: number | null): string =>
    `${formatDuration(ms)}${usualMs === null ? '' : ` (usually ${formatDuration(usualMs)})`}`;
  return [
    limit &&
      `At ${formatNumber(limit.rate)} per second, the limit was ${CAUSES[limit.cause]}. ${limit.evidence} ${limit.remedy}`,
    stage && `The busiest stage was ${stage.name}, with ${formatPercent(stage.value)} of the time on ${stage.node}.`,
    actor && `The busiest actor was ${actor.name}, with ${formatNumber(actor.value)} cores on ${actor.node}.`,
    ...crashes.map(
      ({ actor, node, at_s, recovery_ms, ...cost }) =>
        `Killed at ${at_s.toFixed(1)} s, ${actor} of ${node} ${recovery_ms === null ? 'did not recover' : `recovered in ${formatDuration(recovery_ms)}`}. ` +
        `The longest pause in commits was ${beside(cost.pause_ms, cost.usual_pause_ms)}, and the highest latency ${beside(cost.latency_ms, cost.usual_latency_ms)}.`,
    ),
  ].filter((note) => note !== null);
}

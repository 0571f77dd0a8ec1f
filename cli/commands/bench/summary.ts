/** The result of a run in at most ten lines, or as JSON. */
import type { Run } from '#load/record/run.ts';
import { latencyMs, sumOf } from '#load/verdict/step.ts';
import { formatNumber, formatPercent } from '#load/verdict/text.ts';
import { judge, type Verdict } from '#load/verdict/verdict.ts';
import type { CodedError } from '#runtime/errors.ts';
import { formatDuration } from '#runtime/logging/duration.ts';
import { formatFields } from '../../terminal/columns.ts';
import { displayPath, EXIT_FAILED, EXIT_OK, note, print, printJson } from '../../terminal/terminal.ts';

/** @param options.failures those that the record does not show @returns the exit code */
export function printResult(run: Run, report: string, options: { json: boolean; failures?: CodedError[] }): number {
  const verdict = judge(run);
  const failures = [...verdict.failures, ...(options.failures ?? []).map(({ code, message }) => ({ code, message }))];
  const summary = summarize(run, verdict);
  if (options.json) printJson({ ...summary, failures, report });
  else print([verdict.sentence, ...formatFields({ ...describe(summary), report: displayPath(report) }, 12)]);
  for (const { code, message } of failures) note(`error ${code}: ${message}`);
  return failures.length === 0 ? EXIT_OK : EXIT_FAILED;
}

function summarize({ steps, funds }: Run, { sentence, step, holds, achieved_rate, limit, busiest, crashes }: Verdict) {
  return {
    sentence,
    holds,
    rate: step.rate,
    seconds: step.seconds,
    achieved_rate,
    latency_ms: {
      p50: latencyMs(step, 50),
      p90: latencyMs(step, 90),
      p99: latencyMs(step, 99),
      max: latencyMs(step, 100),
    },
    transactions: step.transactions,
    reads: { offered: step.reads.offered, answered: step.reads.answered },
    committed_in_all_steps: sumOf(steps, ({ transactions }) => transactions.committed),
    limit,
    busiest,
    crashes,
    funds,
  };
}

function describe(summary: ReturnType<typeof summarize>): Record<string, string> {
  const { rate, seconds, transactions, reads, limit, busiest, crashes, funds } = summary;
  const { offered, accepted, committed, lost, ...others } = transactions;
  const refused = sumOf(Object.values(others.refused), (count) => count);
  const rare = (['unsent', 'unanswered', 'pending'] as const).filter((name) => others[name] > 0);
  const counts = {
    offered,
    accepted,
    committed,
    refused,
    lost,
    ...Object.fromEntries(rare.map((one) => [one, others[one]])),
  };
  const worst = (of: (crash: (typeof crashes)[number]) => number | null): string =>
    formatDuration(Math.max(...crashes.map((crash) => of(crash) ?? 0)));
  const { stage, actor } = busiest;
  const lines = {
    load: `${formatNumber(rate)} requests per second for ${formatNumber(seconds)} s`,
    latency: list(summary.latency_ms, (name, ms) => `${name} ${formatDuration(ms)}`),
    transactions: list(counts, (name, count) => `${formatNumber(count)} ${name}`),
    reads: reads.offered > 0 && list(reads, (name, count) => `${formatNumber(count)} ${name}`),
    limit: limit && `at ${formatNumber(limit.rate)} per second: ${limit.evidence} ${limit.remedy}`,
    busiest:
      stage &&
      actor &&
      `the stage ${stage.name} (${formatPercent(stage.value)} of the time), the actor ${actor.name} (${formatNumber(actor.value)} cores)`,
    crashes:
      crashes.length > 0 &&
      `${crashes.length}; at worst, recovery took ${worst((one) => one.recovery_ms)}, commits paused for ${worst((one) => one.pause_ms)}, and latency rose to ${worst((one) => one.latency_ms)}`,
    fees:
      funds &&
      `${funds.fees} ${funds.denom}${funds.outstanding === '0' ? '' : `; ${funds.outstanding} ${funds.denom} are not back yet`}`,
  };
  return Object.fromEntries(Object.entries(lines).filter((line): line is [string, string] => Boolean(line[1])));
}

function list<T>(fields: Record<string, T>, format: (name: string, value: T) => string): string {
  return Object.entries(fields)
    .map(([name, value]) => format(name, value))
    .join(', ');
}

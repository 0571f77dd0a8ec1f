import type { Job } from './plan.ts';
import type { Size } from './scenario.ts';
import type { Result } from './schedule.ts';

export function formatTime(seconds: number): string {
  const whole = Math.round(seconds);
  return `${Math.floor(whole / 60)}:${String(whole % 60).padStart(2, '0')}`;
}

function formatTable(rows: readonly (readonly string[])[]): string {
  const width = (column: number): number => Math.max(...rows.map((row) => row[column]?.length ?? 0));
  const formatRow = (row: readonly string[]) => row.map((cell, column) => cell.padEnd(width(column))).join('  ');
  return rows.map((row) => formatRow(row).trimEnd()).join('\n');
}

export function formatArgs({ args = [] }: Size): string {
  return args.map((arg) => (typeof arg === 'string' ? arg : `<checkout of ${arg.commit}>`)).join(' ');
}

export function formatList(jobs: readonly Job[], findMissing: (job: Job) => string[]): string {
  const rows = jobs.flatMap((job) => {
    const { name, coveredBy, short, full = short, summary } = job.scenario;
    const missing = findMissing(job);
    const row = [
      name,
      coveredBy === undefined ? 'always' : 'with --full',
      formatTime(short.seconds),
      formatTime(full.seconds),
    ];
    return [[...row, summary], ...(missing.length > 0 ? [['', '', '', '', `Missing: ${missing.join('; ')}`]] : [])];
  });
  return formatTable([['SCENARIO', 'RUNS', 'SHORT', 'FULL', 'WHAT IT TESTS'], ...rows]);
}

export function formatSummary(results: readonly Result[], totalSeconds: number): string {
  const rows = results.map(({ job, outcome, seconds, reason = '' }) => [
    job.scenario.name,
    outcome === 'failed' ? 'FAILED' : outcome,
    seconds > 0 ? formatTime(seconds) : '',
    reason,
  ]);
  const namesOf = (outcome: Result['outcome']): string[] =>
    results.filter((result) => result.outcome === outcome).map(({ job }) => job.scenario.name);
  const [passed, failed, leftOut] = [namesOf('passed'), namesOf('failed'), namesOf('left out')];
  const notRun = results.length - passed.length - failed.length;
  return [
    formatTable([...rows, ['total', '', formatTime(totalSeconds)]]),
    ...(namesOf('skipped').length > 0 ? ['\n`.ci/install-programs --all` installs most of what is missing.'] : []),
    ...(leftOut.length > 0 ? [`\nTo run what was left out: npm run test:e2e -- ${leftOut.join(' ')}`] : []),
    `\n${passed.length} passed, ${failed.length} failed, ${notRun} skipped`,
  ].join('\n');
}

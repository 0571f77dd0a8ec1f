import type { Job } from './plan.ts';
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

export function formatList(jobs: readonly Job[], findMissing: (job: Job) => string[]): string {
  const rows = jobs.flatMap((job) => {
    const { name, cpuSeconds, isFullOnly, summary } = job.scenario;
    const missing = findMissing(job).map((one) => ['', '', `Missing: ${one}`]);
    return [[name, isFullOnly ? 'with --full' : String(cpuSeconds), summary], ...missing];
  });
  return formatTable([['SCENARIO', 'CPU SECONDS', 'WHAT IT TESTS'], ...rows]);
}

/** It ends with the command that repeats each scenario that did not pass. */
export function formatSummary(jobs: readonly Job[], results: readonly Result[], totalSeconds: number): string {
  const jobOf = ({ task }: Result) => jobs.find((job) => job === task);
  const rows = results.map((result) => {
    const { task, outcome, seconds, cpuSeconds, reason = '' } = result;
    const listed = String(jobOf(result)?.scenario.cpuSeconds ?? '');
    return [task.name, outcome, seconds.toFixed(0), cpuSeconds.toFixed(0), listed, reason];
  });
  const scenarios = results.filter(jobOf);
  const count = (wanted: Result['outcome']) => scenarios.filter(({ outcome }) => outcome === wanted).length;
  const cpuSeconds = results.reduce((sum, result) => sum + result.cpuSeconds, 0);
  return [
    formatTable([['SCENARIO', 'OUTCOME', 'SECONDS', 'CPU SECONDS', 'LISTED'], ...rows]),
    `\n${formatTime(totalSeconds)} in all, and ${cpuSeconds.toFixed(0)} CPU seconds`,
    ...(count('skipped') > 0 ? ['`.ci/install-programs --all` installs most of what is missing.'] : []),
    ...scenarios
      .filter(({ outcome }) => outcome !== 'passed')
      .map((result) => `${result.outcome.toUpperCase()}. Repeat it with: ${jobOf(result)!.repeat}`),
    `${count('passed')} passed, ${count('failed')} failed, ${count('skipped') + count('left out') + count('no data')} skipped`,
  ].join('\n');
}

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
    const { name, coveredBy, short, full = short, summary } = job.scenario;
    const missing = findMissing(job);
    const notes = [
      ...(coveredBy === undefined ? [] : [`Runs only with --full or by name, because ${coveredBy} covers it`]),
      ...(missing.length > 0 ? [`Missing: ${missing.join('; ')}`] : []),
    ];
    const times = [short.seconds, short.cpuSeconds, full.seconds].map(formatTime);
    return [[name, ...times, summary], ...notes.map((note) => ['', '', '', '', note])];
  });
  return formatTable([['SCENARIO', 'SHORT', 'CPU', 'FULL', 'WHAT IT TESTS'], ...rows]);
}

/** The measured times stand beside those of the table, in the unit of the table. */
export function formatResults(results: readonly Result[]): string {
  const formatRow = ({ task, outcome, seconds, cpuSeconds, reason = '' }: Result): string[] => [
    task.isPreparation ? `prepare ${task.name}` : task.name,
    outcome,
    ...[seconds, cpuSeconds].map((time) => (seconds > 0 ? time.toFixed(0) : '')),
    task.isPreparation ? '' : `${task.seconds} / ${task.cpuSeconds.toFixed(0)}`,
    reason,
  ];
  const sorted = results.toSorted((a, b) => Number(b.task.isPreparation) - Number(a.task.isPreparation));
  return formatTable([['SCENARIO', 'OUTCOME', 'SECONDS', 'CPU SECONDS', 'EXPECTED'], ...sorted.map(formatRow)]);
}

export function formatSummary(results: readonly Result[], failures: readonly string[], totalSeconds: number): string {
  const scenarios = results.filter(({ task }) => !task.isPreparation);
  const namesOf = (outcome: Result['outcome']): string[] =>
    scenarios.filter((result) => result.outcome === outcome).map(({ task }) => task.name);
  const count = (...outcomes: Result['outcome'][]): number => outcomes.flatMap(namesOf).length;
  const cpuOf = (some: readonly Result[]): string => formatTime(some.reduce((sum, each) => sum + each.cpuSeconds, 0));
  const preparations = results.filter(({ task }) => task.isPreparation);
  const [flaky, leftOut] = [namesOf('flaky'), namesOf('left out')];
  return [
    formatResults(results),
    `\n${formatTime(totalSeconds)} in all. CPU time: ${cpuOf(scenarios)} for scenarios, ${cpuOf(preparations)} for preparations`,
    ...(namesOf('skipped').length > 0 ? ['`.ci/install-programs --all` installs most of what is missing.'] : []),
    ...(leftOut.length > 0 ? [`To run what was left out: npm run test:e2e -- ${leftOut.join(' ')}`] : []),
    ...(flaky.length > 0 ? [`FLAKY: ${flaky.join(', ')}`] : []),
    ...failures.map((failure) => `FAILED: ${failure}`),
    `${count('passed', 'flaky')} passed, ${count('failed', 'hung')} failed, ${count('skipped', 'left out')} skipped`,
  ].join('\n');
}

/** `npm run test:e2e`: see --help, and docs/develop/testing.md. */
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { ROOT } from '../support/pages.ts';
import { CACHE } from '../support/programs.ts';
import { findBase, hasCommit, listChanges } from './git.ts';
import { HELP, type Options, parseOptions, UsageError } from './options.ts';
import { type Job, planJobs } from './plan.ts';
import { formatArgs, formatList, formatSummary, formatTime } from './report.ts';
import { findMissing, runJob } from './run-job.ts';
import { SCENARIOS } from './scenarios.ts';
import { type Result, runJobs } from './schedule.ts';

const EXIT_USAGE = 2;
const EXIT_INTERRUPTED = 130;

/** Null if the changes are unknown. @throws UsageError */
function findChanges({ changed, since }: Options): string[] | null {
  if (!changed) return [];
  if (since !== null && !hasCommit(ROOT, since)) throw new UsageError(`--since: there is no commit "${since}".`);
  const base = since ?? findBase(ROOT);
  const changes = base === null ? null : listChanges(ROOT, base);
  if (changes === null) console.log('The Git history has no commit to compare with, so everything counts as changed.');
  else console.log(`Files changed since ${base}: ${changes.length}`);
  return changes;
}

async function runAll(jobs: readonly Job[], budgetSeconds: number | null): Promise<number> {
  const interrupt = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => interrupt.abort(signal));
  const secondsLeft = (): number => (budgetSeconds ?? Infinity) - process.uptime();
  // Several scenarios may run at once, so each one's output is printed when it ends.
  const logs = jobs.length > 1 ? mkdtempSync(join(tmpdir(), 'potoroo-e2e-')) : null;
  if (logs !== null) console.log(`Running scenarios write their output to ${logs}`);

  const run = async (job: Job): Promise<Result> => {
    const { name } = job.scenario;
    const announce = (text: string): void => console.log(`=== ${formatTime(process.uptime())} ${name}: ${text}`);
    if (interrupt.signal.aborted) return { job, outcome: 'left out', seconds: 0, reason: 'interrupted' };
    const missing = findMissing(job);
    if (missing.length > 0) return { job, outcome: 'skipped', seconds: 0, reason: `it needs ${missing.join('; ')}` };
    announce(`started ${formatArgs(job.size)}`.trimEnd());
    const log = logs === null ? null : join(logs, `${name}.log`);
    const output = log === null ? 'inherit' : openSync(log, 'a');
    const result = await runJob(job, { secondsLeft: secondsLeft(), output, interrupt: interrupt.signal });
    if (output !== 'inherit') closeSync(output);
    if (log !== null) announce(`output\n${readFileSync(log, 'utf8').trimEnd()}`);
    announce(result.outcome);
    return result;
  };
  const results = await runJobs(jobs, { cores: availableParallelism(), secondsLeft, run });

  console.log(`\n${formatSummary(results, process.uptime())}`);
  const hasFailed = results.some(({ outcome }) => outcome === 'failed');
  if (logs !== null && !hasFailed) rmSync(logs, { recursive: true, force: true });
  if (interrupt.signal.aborted) return EXIT_INTERRUPTED;
  return hasFailed ? 1 : 0;
}

// `.ci/install-programs --all` installs programs there.
process.env.PATH = [process.env.PATH, join(CACHE, 'programs', 'bin')].join(delimiter);
try {
  const options = parseOptions(process.argv.slice(2));
  const jobs = planJobs(SCENARIOS, options, findChanges(options));
  if (options.help) console.log(HELP);
  else if (options.list) console.log(formatList(jobs, findMissing));
  else process.exitCode = await runAll(jobs, options.budgetSeconds);
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(`${error.message}\nSee npm run test:e2e -- --help.`);
  process.exitCode = EXIT_USAGE;
}

/** `npm run test:e2e`: see --help, and docs/develop/testing.md. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { delimiter, join } from 'node:path';
import { CACHE } from '../support/cache.ts';
import { ROOT } from '../support/pages.ts';
import { findBase, hasCommit, listChanges, numberOfHead } from './git.ts';
import { HELP, type Options, parseOptions, UsageError } from './options.ts';
import { type Job, planJobs } from './plan.ts';
import { formatList, formatResults, formatSummary, formatTime } from './report.ts';
import { findMissing } from './requirements.ts';
import { runTask } from './run-task.ts';
import { SCENARIOS } from './scenarios.ts';
import { findFailures, type Machine, type Result, runJobs } from './schedule.ts';

const LOGS = join(CACHE, 'logs');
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

/** CI systems often keep only the end of the output, and a flaky failure is hard to reproduce. */
function printFirstError(name: string): void {
  const error = /^.*Error\b.*(\n.*){0,7}/m.exec(readFileSync(join(LOGS, `${name}.log`), 'utf8'));
  if (error !== null) console.log(`The first run of ${name} failed with:\n${error[0]}`);
}

async function runAll(jobs: readonly Job[], { budgetSeconds, strict }: Options): Promise<number> {
  const interrupt = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => interrupt.abort(signal));
  const announce = (name: string, text: string) => console.log(`=== ${formatTime(process.uptime())} ${name}: ${text}`);
  // Several scenarios may run at once, and a strict run looks for skipped tests in their output.
  const hasLogs = jobs.length > 1 || strict;
  if (hasLogs) {
    mkdirSync(LOGS, { recursive: true });
    console.log(`Each scenario writes its output to ${LOGS}. summary.txt there has the results so far.`);
  }
  const finished: Result[] = [];
  const machine: Machine = {
    cores: availableParallelism(),
    now: () => process.uptime(),
    secondsLeft: () => (interrupt.signal.aborted ? 0 : (budgetSeconds ?? Infinity) - process.uptime()),
    findMissing,
    async run(task, timeoutSeconds, isRepeat) {
      announce(task.name, `${isRepeat ? 'repeating alone' : 'started'}: node ${task.command.join(' ')}`);
      const log = hasLogs ? join(LOGS, `${task.name}${isRepeat ? '.repeat' : ''}.log`) : null;
      const exit = await runTask(task, { timeoutSeconds, log, interrupt: interrupt.signal });
      if (log !== null && (exit.status === 'failed' || exit.status === 'timed out')) {
        announce(task.name, `${exit.reason ?? exit.status}, with this output\n${readFileSync(log, 'utf8').trimEnd()}`);
      }
      return exit;
    },
    report(result) {
      finished.push(result);
      announce(result.task.name, result.outcome);
      if (hasLogs) writeFileSync(join(LOGS, 'summary.txt'), `${formatResults(finished)}\n`);
    },
  };
  const results = await runJobs(jobs, machine, strict);

  const failures = findFailures(results, strict);
  console.log(`\n${formatSummary(results, failures, process.uptime())}`);
  for (const { task, outcome } of results) if (outcome === 'flaky') printFirstError(task.name);
  if (interrupt.signal.aborted) return EXIT_INTERRUPTED;
  return failures.length > 0 ? 1 : 0;
}

// `.ci/install-programs --all` installs programs there.
process.env.PATH = [process.env.PATH, join(CACHE, 'programs', 'bin')].join(delimiter);
try {
  const options = parseOptions(process.argv.slice(2));
  const jobs = planJobs(SCENARIOS, options, {
    changes: findChanges(options),
    rotation: options.changed ? numberOfHead(ROOT) : 0,
  });
  if (options.help) console.log(HELP);
  else if (options.list) console.log(formatList(jobs, findMissing));
  else process.exitCode = await runAll(jobs, options);
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(`${error.message}\nSee npm run test:e2e -- --help.`);
  process.exitCode = EXIT_USAGE;
}

/** `npm run test:e2e`: see --help, and docs/internals/testing.md. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { CACHE } from '#test/support/cache.ts';
import { PUBLIC_DATA } from '#test/support/public-data.ts';
import { HELP, type Options, parseOptions, UsageError } from './options.ts';
import { type Job, planJobs } from './plan.ts';
import { formatList, formatSummary, formatTime } from './report.ts';
import { findMissing } from './requirements.ts';
import { runTask } from './run-task.ts';
import { SCENARIOS } from './scenarios.ts';
import { hasPassed, type Machine, NOT_RUN, type Result, runJobs } from './schedule.ts';

const LOGS = join(CACHE, 'logs');
const EXIT_USAGE = 2;
const EXIT_INTERRUPTED = 130;
/** A scenario fails by itself when its progress stops. These limits are for one that hangs in spite of that. */
const LIMIT_SECONDS = { short: 30 * 60, full: 4 * 60 * 60 };

function printMissingData(): void {
  for (const { skip } of Object.values(PUBLIC_DATA))
    if (skip) console.log(`Tests were skipped, because ${skip}. See test/contracts/vectors/README.md.`);
}

function reportFailure({ task, reason }: Result, log: string, directory: string | undefined): void {
  const output = readFileSync(log, 'utf8').trimEnd();
  console.log(output);
  if (directory === undefined) return;
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, `${task.name}.log`), `${output}\nFailed: ${reason}\n`);
}

async function runAll(jobs: readonly Job[], options: Options): Promise<number> {
  const { names, full, args, strict, budgetSeconds, failures } = options;
  const interrupt = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => interrupt.abort(signal));
  const announce = (name: string, text: string) => console.log(`=== ${formatTime(process.uptime())} ${name}: ${text}`);
  const timeoutSeconds = full || args !== null ? LIMIT_SECONDS.full : LIMIT_SECONDS.short;
  // Two scenarios may run at once, and a strict run looks for skipped tests in their output.
  const hasLogs = jobs.length > 1 || strict || failures !== undefined;
  if (hasLogs) {
    mkdirSync(LOGS, { recursive: true });
    console.log(`Each scenario writes its output to ${LOGS}.`);
  }
  const machine: Machine = {
    findMissing,
    hasTime: () => process.uptime() < budgetSeconds,
    async run(task) {
      if (interrupt.signal.aborted) return { ...NOT_RUN, task, outcome: 'failed', reason: 'interrupted' };
      announce(task.name, `started: node ${task.command.join(' ')}`);
      const log = hasLogs ? join(LOGS, `${task.name}.log`) : null;
      const result = await runTask(task, { timeoutSeconds, log, interrupt: interrupt.signal });
      announce(
        task.name,
        `${result.outcome} after ${formatTime(result.seconds)}, with ${result.cpuSeconds.toFixed(0)} CPU seconds`,
      );
      if (log !== null && result.outcome === 'failed') reportFailure(result, log, failures);
      return result;
    },
  };
  const results = await runJobs(jobs, machine);

  if (names.length === 0) printMissingData();
  const summary = formatSummary(jobs, results, process.uptime());
  if (hasLogs) writeFileSync(join(LOGS, 'summary.txt'), `${summary}\n`);
  console.log(`\n${summary}`);
  if (interrupt.signal.aborted) return EXIT_INTERRUPTED;
  return hasPassed(results, strict) ? 0 : 1;
}

// `.ci/install-programs --all` installs programs there.
process.env.PATH = [process.env.PATH, join(CACHE, 'programs', 'bin')].join(delimiter);
// Without it, each process and thread would strip the types of its modules again.
process.env.NODE_COMPILE_CACHE ??= temporaryDirectory();
try {
  const options = parseOptions(process.argv.slice(2));
  const jobs = planJobs(SCENARIOS, options);
  if (options.help) console.log(HELP);
  else if (options.list) console.log(formatList(jobs, findMissing));
  else process.exitCode = await runAll(jobs, options);
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(`${error.message}\nSee npm run test:e2e -- --help.`);
  process.exitCode = EXIT_USAGE;
}

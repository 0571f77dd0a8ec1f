/** `npm run sim`: see --help, and docs/develop/simulation.md. */
import { help, parseSimulationArgs, type SimulationArgs, scenarioOf, UsageError } from './args.ts';
import { emptyTally, type Tally } from './batch.ts';
import { runAll } from './jobs.ts';
import {
  formatFailure,
  formatJson,
  formatProgress,
  formatSummary,
  formatVerdict,
  isSafetyViolation,
} from './report.ts';
import { failure } from './scenario.ts';
import { shrink } from './shrink.ts';

const PROGRESS_MS = 3_000;
/** 128 plus the number of SIGINT, as in shells. */
const EXIT_INTERRUPTED = 130;

try {
  const args = parseSimulationArgs(process.argv.slice(2));
  if (args) process.exitCode = await run(args);
  else process.stdout.write(help());
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(`${error.message}\nSee npm run sim -- --help.`);
  process.exitCode = 2;
}

/** @returns the exit code */
async function run(args: SimulationArgs): Promise<number> {
  const tally = await runWatched(args);
  if (args.rules !== null) {
    const caught = tally.failures.find(isSafetyViolation);
    console.error(formatVerdict(args.rules, caught, tally.seeds));
    return caught ? 0 : 1;
  }
  const [first] = tally.failures;
  if (!first) return 0;
  const seeds = tally.failures.map(({ seed }) => seed);
  console.error(`violated at ${seeds.length === 1 ? 'seed' : 'seeds'} ${seeds.slice(0, 20).join(', ')}`);
  const failed = failure(scenarioOf(args, first.seed));
  if (!failed) throw new Error(`seed ${first.seed} failed before and does not now: the run is not deterministic`);
  console.error(formatFailure(shrink(failed)));
  return 1;
}

/** Prints progress periodically, and the totals at the end or on an interrupt. */
async function runWatched(args: SimulationArgs): Promise<Tally> {
  const tally = emptyTally();
  const beganMs = performance.now();
  const seconds = () => (performance.now() - beganMs) / 1_000;
  const tell = () => console.error(formatProgress(tally, args.seeds, seconds()));
  const conclude = () =>
    console.log(args.json ? formatJson(tally, seconds(), args.rules) : formatSummary(tally, seconds()));
  const interrupted = () => {
    tell();
    conclude();
    process.exit(EXIT_INTERRUPTED);
  };
  const timer = setInterval(tell, PROGRESS_MS);
  // Use `on`, not `once`, because npm sends Ctrl-C twice.
  process.on('SIGINT', interrupted);
  await runAll(args, tally, (one) => args.rules !== null && isSafetyViolation(one));
  clearInterval(timer);
  // The rest is synchronous, so a handler could not run.
  process.off('SIGINT', interrupted);
  conclude();
  return tally;
}

/** `npm run sim`: see --help, and docs/internals/simulation.md. */
import { runSeeds } from '../kit/jobs.ts';
import { UsageError } from '../kit/options.ts';
import { formatVerdict } from '../kit/progress.ts';
import { help, parseSimulationArgs, type SimulationArgs, scenarioOf } from './args.ts';
import { addTally, emptyTally, runSeed } from './batch.ts';
import { formatFailure, formatJson, formatSummary, isSafetyViolation } from './report.ts';
import { failure } from './scenario.ts';
import { shrink } from './shrink.ts';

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
  const tally = await runSeeds(args, {
    module: new URL('./batch.ts', import.meta.url),
    runSeed,
    emptyTally,
    addTally,
    ends: (one) => args.rules !== null && isSafetyViolation(one),
    format: (total, seconds) => (args.json ? formatJson(total, seconds, args.rules) : formatSummary(total, seconds)),
  });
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
  // A topology has one incident, and another size would draw another layout.
  console.error(formatFailure(args.topology ? failed : shrink(failed)));
  return 1;
}

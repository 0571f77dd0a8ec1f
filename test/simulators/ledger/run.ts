/** `npm run sim:ledger`: see --help, and docs/internals/ledger-simulation.md. */
import { runSeeds } from '../kit/jobs.ts';
import { UsageError } from '../kit/options.ts';
import { formatVerdict } from '../kit/progress.ts';
import { help, type LedgerArgs, parseLedgerArgs } from './args.ts';
import { addTally, emptyTally, type Failure, runSeed, type Tally } from './batch.ts';
import { BROKEN_RULES } from './broken-rules.ts';
import { formatFailure, formatSummary } from './report.ts';
import { scenarioOf } from './scenario.ts';
import { shrink } from './shrink.ts';
import { simulate } from './simulate.ts';

const LISTED_FAILURES = 20;

try {
  const args = parseLedgerArgs(process.argv.slice(2));
  if (args) process.exitCode = await run(args);
  else process.stdout.write(help());
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(`${error.message}\nSee npm run sim:ledger -- --help.`);
  process.exitCode = 2;
}

/** @returns the exit code */
async function run(args: LedgerArgs): Promise<number> {
  const { rules } = args;
  const catches = ({ check }: Failure): boolean => rules !== null && check === BROKEN_RULES[rules].caughtBy;
  const { seeds, failures } = await runSeeds<LedgerArgs, Tally>(args, {
    module: new URL('./batch.ts', import.meta.url),
    runSeed,
    emptyTally,
    addTally,
    ends: catches,
    format: (tally, seconds) => (args.json ? JSON.stringify({ ...tally, seconds }) : formatSummary(tally, seconds)),
  });
  if (rules !== null) {
    const caught = failures.find(catches);
    console.error(formatVerdict(rules, caught, seeds));
    return caught ? 0 : 1;
  }
  const [first] = failures;
  if (!first) return 0;
  for (const { seed, message } of failures.slice(0, LISTED_FAILURES)) {
    console.error(`seed ${seed} (${scenarioOf(seed, args).strategy}): ${message}`);
  }
  const failed = await simulate(scenarioOf(first.seed, args));
  if (!failed) throw new Error(`seed ${first.seed} failed before and does not now: the run is not deterministic`);
  console.error(`\n${await formatFailure(await shrink(failed))}`);
  return 1;
}

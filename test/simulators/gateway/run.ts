/** `npm run sim:gateway`: see --help, and docs/internals/gateway.md#the-simulator. */
import { runSeeds } from '../kit/jobs.ts';
import { UsageError } from '../kit/options.ts';
import { formatVerdict } from '../kit/progress.ts';
import { type GatewayArgs, help, parseGatewayArgs } from './args.ts';
import { addTally, emptyTally, findIdleRules, isCatch, runSeed, type Tally } from './batch.ts';
import { withBrokenRule } from './broken-rules.ts';
import { abbreviate, formatEvent, formatFailure, formatSummary } from './report.ts';
import { scenarioOf } from './scenario.ts';
import { shrink } from './shrink.ts';
import { simulate } from './simulate.ts';

const LISTED_FAILURES = 20;

try {
  const args = parseGatewayArgs(process.argv.slice(2));
  if (args) process.exitCode = await (args.trace ? withBrokenRule(args.rules, () => trace(args)) : run(args));
  else process.stdout.write(help());
} catch (error) {
  if (!(error instanceof UsageError)) throw error;
  console.error(`${error.message}\nSee npm run sim:gateway -- --help.`);
  process.exitCode = 2;
}

/** @returns the exit code */
async function trace(args: GatewayArgs): Promise<number> {
  const scenario = scenarioOf(args.seeds[0], args);
  const { violations, isWithinConditions } = await simulate(scenario, (atMs, event) =>
    console.log(formatEvent(atMs, event)),
  );
  console.log(`The seed is ${isWithinConditions ? 'within' : 'beyond'} the guarantees' conditions.`);
  return violations.length === 0 ? 0 : 1;
}

/** @returns the exit code */
async function run(args: GatewayArgs): Promise<number> {
  const tally = await runSeeds<GatewayArgs, Tally>(args, {
    module: new URL('./batch.ts', import.meta.url),
    runSeed,
    emptyTally,
    addTally,
    ends: (failure) => isCatch(args, failure),
    format: formatSummary,
  });
  const { seeds, failures } = tally;
  if (args.rules !== undefined) {
    const caught = failures.find((failure) => isCatch(args, failure));
    console.error(abbreviate(formatVerdict(args.rules, caught, seeds)));
    return caught ? 0 : 1;
  }
  const idle = findIdleRules(args, tally);
  if (idle.length > 0)
    console.error(`These rules never decided: ${idle.join(', ')}. Remove them, or extend the model.`);
  for (const { seed, check, message, isBestEffort } of failures.slice(0, LISTED_FAILURES))
    console.error(`seed ${seed} (${check}${isBestEffort ? ', best effort' : ''}): ${abbreviate(message)}`);
  const first = failures.find(({ isBestEffort }) => args.strict || !isBestEffort);
  if (!first) return idle.length > 0 ? 1 : 0;
  console.error(`\n${await formatFailure(await shrink(scenarioOf(first.seed, args), first.check), first.check)}`);
  return 1;
}

import { parseArgs } from 'node:util';

export interface Options {
  readonly names: readonly string[];
  /** They replace the arguments of the size. */
  readonly args: readonly string[] | null;
  readonly all: boolean;
  readonly full: boolean;
  readonly changed: boolean;
  readonly since: string | null;
  readonly budgetSeconds: number | null;
  readonly strict: boolean;
  readonly list: boolean;
  readonly help: boolean;
}

export class UsageError extends Error {}

export const HELP = `Usage: npm run test:e2e -- [OPTION…] [SCENARIO…] [-- ARGUMENT…]

Runs the end-to-end scenarios: the named ones, or else all of them. A scenario
is skipped with a message if this machine lacks a program that it needs.

Options:
  --list             Print the scenarios and run nothing. Other options narrow the list
  --changed          Select the scenarios that the changed files can affect, the most recent change first
  --since COMMIT     Like --changed, but compare with this commit
  --all              Add the other scenarios. After --changed, their order rotates with the commit
  --full             Use the full sizes, and include the scenarios that others cover. All of them take hours
  --budget SECONDS   Leave out or stop the scenarios that cannot end within this time from the start
  --strict           Fail if a scenario is skipped, or if more than a quarter are left out.
                     Repeat a failed scenario once, alone, and report it as flaky if it then passes
  -- ARGUMENT…       Run one scenario with these arguments in place of those of its size
  -h, --help         Print this text

Examples:
  npm run test:e2e                                     What every commit must pass
  npm run test:e2e -- storm sweep                      Two scenarios in their short sizes
  npm run test:e2e -- --full generations               One scenario in its full size
  npm run test:e2e -- storm -- --blows 20 --seed 7     Repeat a failed run
  npm run test:e2e -- --since main --list              Show what a branch would run

The exit code is 0 if the run passed, 1 if a scenario failed or hung, and 2 for a wrong command line.`;

/** @throws UsageError */
export function parseOptions(argv: readonly string[]): Options {
  const end = argv.indexOf('--');
  const { values, positionals: names } = parse(end < 0 ? argv : argv.slice(0, end));
  const { all, full, strict, list, help, since = null, budget } = values;
  const changed = values.changed || since !== null;
  const args = end < 0 ? null : argv.slice(end + 1);
  if (args !== null && (names.length !== 1 || all || changed)) {
    throw new UsageError('Arguments after -- need exactly one scenario.');
  }
  if (budget !== undefined && !/^\d{1,6}$/.test(budget)) {
    throw new UsageError(`--budget must be a whole number of seconds, not "${budget}".`);
  }
  return { names, args, all, full, changed, since, budgetSeconds: budget ? Number(budget) : null, strict, list, help };
}

function parse(args: readonly string[]) {
  const flag = { type: 'boolean', default: false } as const;
  const text = { type: 'string' } as const;
  const options = { list: flag, all: flag, full: flag, changed: flag, strict: flag, since: text, budget: text };
  try {
    return parseArgs({
      args: [...args],
      allowPositionals: true,
      options: { ...options, help: { ...flag, short: 'h' } },
    });
  } catch (error) {
    const [problem] = (error as Error).message.split(/\.\s/);
    throw new UsageError(`${problem}. A scenario's own options follow its name and a second --.`);
  }
}

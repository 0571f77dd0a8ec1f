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
  readonly list: boolean;
  readonly help: boolean;
}

export class UsageError extends Error {}

export const HELP = `Usage: npm run test:e2e -- [OPTION…] [SCENARIO…] [-- ARGUMENT…]

Runs the end-to-end scenarios: the named ones, or else those that always run. A scenario
is skipped with a message if this machine lacks a program that it needs.

Options:
  --list             Print the scenarios and run nothing. Other options narrow the list
  --all              Select every scenario
  --full             Use the full sizes. Without names it selects every scenario, which takes hours
  --changed          Add the scenarios whose directories have changed, the most recent change first
  --since COMMIT     Like --changed, but compare with this commit
  --budget SECONDS   Leave out or stop the scenarios that cannot end within this time from the start.
                     Test files, generations and named scenarios still run
  -- ARGUMENT…       Run one scenario with these arguments in place of those of its size
  -h, --help         Print this text

Examples:
  npm run test:e2e                                     What every commit must pass
  npm run test:e2e -- storm sweep                      Two scenarios in their short sizes
  npm run test:e2e -- --full generations               One scenario in its full size
  npm run test:e2e -- storm -- --blows 20 --seed 7     Repeat a failed run
  npm run test:e2e -- --since main --list              Show what a branch would run

The exit code is 0 if no scenario failed, 1 if one did, and 2 for a wrong command line.`;

/** @throws UsageError */
export function parseOptions(argv: readonly string[]): Options {
  const end = argv.indexOf('--');
  const { values, positionals: names } = parse(end < 0 ? argv : argv.slice(0, end));
  const { all, full, list, help, since = null, budget } = values;
  const changed = values.changed || since !== null;
  const args = end < 0 ? null : argv.slice(end + 1);
  if (args !== null && (names.length !== 1 || all || changed)) {
    throw new UsageError('Arguments after -- need exactly one scenario.');
  }
  if (budget !== undefined && !/^\d{1,6}$/.test(budget)) {
    throw new UsageError(`--budget must be a whole number of seconds, not "${budget}".`);
  }
  return { names, args, all, full, changed, since, budgetSeconds: budget ? Number(budget) : null, list, help };
}

function parse(args: readonly string[]) {
  const flag = { type: 'boolean', default: false } as const;
  const text = { type: 'string' } as const;
  const options = { list: flag, all: flag, full: flag, changed: flag, since: text, budget: text };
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

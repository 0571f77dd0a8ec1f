import { parseArgs } from 'node:util';

export interface Options {
  readonly names: readonly string[];
  /** They replace the arguments of the size. */
  readonly args: readonly string[] | null;
  readonly full: boolean;
  readonly strict: boolean;
  readonly budgetSeconds: number;
  /** A directory for the logs of the scenarios that fail. */
  readonly failures?: string;
  readonly list: boolean;
  readonly help: boolean;
}

export class UsageError extends Error {}

export const HELP = `Usage: npm run test:e2e -- [OPTION…] [SCENARIO…] [-- ARGUMENT…]

Runs the end-to-end scenarios: the named ones, or else all of them. A scenario
is skipped with a message if this machine lacks a program that it needs.

Options:
  --list             Print the scenarios and run nothing
  --full             Use the full sizes, and add the repetitions that precede a release. That takes hours
  --strict           Fail if a scenario is left out, or it or one of its tests lacks a program
  --budget SECONDS   Start no scenario after this time, except those that run test files
  --failures DIR     Also write the log of each failed scenario to this directory
  -- ARGUMENT…       Run one scenario with these arguments in place of those of its size
  -h, --help         Print this text

Examples:
  npm run test:e2e                                     What every commit must pass
  npm run test:e2e -- storm sweep                      Two scenarios in their short sizes
  npm run test:e2e -- --full generations               One scenario in its full size
  npm run test:e2e -- storm -- --blows 20 --seed 7     Repeat a failed run

The exit code is 0 if the run passed, 1 if a scenario failed or hung, and 2 for a wrong command line.`;

/** @throws UsageError */
export function parseOptions(argv: readonly string[]): Options {
  const end = argv.indexOf('--');
  const { values, positionals: names } = parse(end < 0 ? argv : argv.slice(0, end));
  const args = end < 0 ? null : argv.slice(end + 1);
  if (args !== null && names.length !== 1) throw new UsageError('Arguments after -- need exactly one scenario.');
  const budgetSeconds = Number(values.budget ?? Infinity);
  if (!(budgetSeconds >= 0)) throw new UsageError('--budget takes a number of seconds.');
  return { ...values, budgetSeconds, names, args };
}

function parse(args: readonly string[]) {
  const flag = { type: 'boolean', default: false } as const;
  const text = { type: 'string' } as const;
  const options = { list: flag, full: flag, strict: flag, budget: text, failures: text };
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

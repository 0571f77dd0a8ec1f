import { type Options, UsageError } from './options.ts';
import { checkoutOf } from './releases.ts';
import { preparation, type Release, type Scenario, type Task } from './scenario.ts';

/** A scenario in one size. */
export interface Job extends Task {
  readonly scenario: Scenario;
  readonly releases: readonly Release[];
  readonly preparations: readonly Task[];
  /** The shell command that runs it again. */
  readonly repeat: string;
}

/** The jobs, the longest first, so that the lanes end together. @throws UsageError */
export function planJobs(table: readonly Scenario[], options: Options): Job[] {
  return select(table, options)
    .toSorted((a, b) => b.cpuSeconds - a.cpuSeconds)
    .map((scenario) => {
      const { name, command, short = [], full = short, prepare = [] } = scenario;
      const args = options.args ?? (options.full ? full : short);
      const releases = [...new Set(args.filter((arg) => typeof arg !== 'string'))];
      const size = options.args ? ['--', ...options.args.map(quote)] : options.full ? ['--full'] : [];
      return {
        ...scenario,
        command: [...command, ...args.map((arg) => (typeof arg === 'string' ? arg : checkoutOf(arg.commit)))],
        scenario,
        releases,
        preparations: [...prepare, ...releases.map(buildOf)],
        repeat: ['npm run test:e2e --', name, ...size].join(' '),
      };
    });
}

function select(table: readonly Scenario[], { names, full, list }: Options): Scenario[] {
  const known = table.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new UsageError(`There is no scenario "${unknown}". Use one of: ${known.join(', ')}.`);
  return table.filter(({ name, isFullOnly }) =>
    names.length > 0 ? names.includes(name) : !isFullOnly || full || list,
  );
}

function buildOf({ commit }: Release): Task {
  return preparation(commit, 'test/e2e/releases.ts', 'buildRelease', commit);
}

function quote(word: string): string {
  return /^[\w./=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}

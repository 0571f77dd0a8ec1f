import { join } from 'node:path';
import { CACHE } from '../support/cache.ts';
import { type Options, UsageError } from './options.ts';
import { commandOf, type Preparation, type Release, type Scenario, type Size } from './scenario.ts';

/** One process to run: a scenario in one size, or a preparation. */
export interface Task extends Pick<Size, 'seconds' | 'cpuSeconds'> {
  readonly name: string;
  /** The arguments of `node`. */
  readonly command: readonly string[];
  /** A run that takes this long is hanging. */
  readonly limitSeconds: number;
  readonly isPreparation: boolean;
}

export interface Job extends Task {
  readonly scenario: Scenario;
  readonly releases: readonly Release[];
  /** Jobs that need the same preparation share its object. */
  readonly preparations: readonly Task[];
}

export interface History {
  /** Paths, the most recently changed first. Null if they are unknown, and then any scenario can be affected. */
  readonly changes: readonly string[] | null;
  /** A number that differs from commit to commit. */
  readonly rotation: number;
}

/**
 * A preparation takes a second if its result is cached, and minutes if not. It is given one core, and has a low priority
 * so that it takes only what the scenarios leave of the others.
 */
const PREPARATION = { seconds: 10, cpuSeconds: 10, limitSeconds: 30 * 60, isPreparation: true };

/** It allows for a machine that takes half as long again, for the scenarios beside it, and for a slow start. */
const limitOf = (seconds: number): number => 3 * seconds + 240;

const checkoutOf = ({ commit }: Release): string => join(CACHE, 'releases', commit);

function buildOf(release: Release): Preparation {
  const command = ['dist/test/e2e/build-release.js', release.commit];
  return { name: `release-${release.commit}`, command };
}

/** The jobs, the most urgent first. @throws UsageError */
export function planJobs(table: readonly Scenario[], options: Options, history: History): Job[] {
  const shared = new Map<string, Task>();
  const share = (preparation: Preparation): Task => {
    if (!shared.has(preparation.name)) shared.set(preparation.name, { ...preparation, ...PREPARATION });
    return shared.get(preparation.name)!;
  };
  return select(table, options, history).map((scenario) => {
    const { name, short, full = short, prepare = [] } = scenario;
    const size = options.full ? full : short;
    const args = options.args ?? size.args ?? [];
    const releases = [...new Set(args.filter((arg) => typeof arg !== 'string'))];
    return {
      name,
      command: [...commandOf(scenario), ...args.map((arg) => (typeof arg === 'string' ? arg : checkoutOf(arg)))],
      seconds: size.seconds,
      cpuSeconds: (short.cpuSeconds * size.seconds) / short.seconds,
      limitSeconds: limitOf((options.args === null ? size : full).seconds),
      isPreparation: false,
      scenario,
      releases,
      preparations: [...prepare, ...releases.map(buildOf)].map(share),
    };
  });
}

function select(table: readonly Scenario[], options: Options, { changes, rotation }: History): Scenario[] {
  const { names, all, full, changed, list } = options;
  const named = names.map((name) => {
    const scenario = table.find((row) => row.name === name);
    if (scenario) return scenario;
    throw new UsageError(`There is no scenario "${name}". Use one of: ${table.map((row) => row.name).join(', ')}.`);
  });
  const rows = table.filter(({ coveredBy }) => coveredBy === undefined || full || (list && !changed));
  const rotated = rows.map((_, index) => rows[(index + rotation) % rows.length]!);
  const affected = changes === null ? rotated : selectAffected(rotated, changes);
  const isEverything = all || (names.length === 0 && !changed);
  return [...new Set([...named, ...(changed ? affected : []), ...(isEverything ? rotated : [])])];
}

/** The most recent change comes first. Of the scenarios that it affects, those with the narrowest trigger do. */
function selectAffected(scenarios: readonly Scenario[], changes: readonly string[]): Scenario[] {
  return changes.flatMap((path) => {
    const matchOf = ({ when }: Scenario): number =>
      Math.max(0, ...when.filter((prefix) => path.startsWith(prefix)).map(({ length }) => length));
    return scenarios.filter((scenario) => matchOf(scenario) > 0).sort((a, b) => matchOf(b) - matchOf(a));
  });
}

/** Stands for the path of a built checkout of this commit. The runner builds it from the Git history. */
export interface Release {
  readonly commit: string;
}

export interface Size {
  /** The usual duration on two idle cores, without downloads and first builds. The time limit follows from it. */
  readonly seconds: number;
  readonly args?: readonly (string | Release)[];
}

/** Returns what this machine lacks, or null. */
export type Requirement = () => string | null;

interface Row {
  readonly name: string;
  readonly summary: string;
  /** It runs always, or when a path that starts with one of these has changed. */
  readonly when: 'always' | readonly string[];
  readonly short: Size;
  /** Omitted if the scenario has nothing to scale. */
  readonly full?: Size;
  /** Set if it waits much of the time, and can share two cores with another such scenario. */
  readonly cores?: 1;
  readonly needs?: readonly Requirement[];
  /** It runs even on a machine that is too slow for the budget. */
  readonly ignoresBudget?: true;
}

export interface ProgramScenario extends Row {
  /** The arguments of `node` that precede those of the size. Exit code 0 means that the scenario passed. */
  readonly command: readonly string[];
}

/** Test files that are too slow for `npm test`. Every test file runs in one of the two commands. */
export interface FileScenario extends Row {
  readonly when: 'always';
  /** Prefixes of the paths of `*.test.ts` files. */
  readonly files: readonly string[];
  readonly except?: readonly string[];
}

export type Scenario = ProgramScenario | FileScenario;

export function commandOf(scenario: Scenario): readonly string[] {
  return 'command' in scenario ? scenario.command : ['scripts/test.mjs', '--scenario', scenario.name];
}

export function hasPrefix(path: string, prefixes: readonly string[]): boolean {
  return prefixes.some((prefix) => path.startsWith(prefix));
}

/** A run that takes this long is hanging. It allows for a busy machine, and for downloads and first builds. */
export function limitSeconds({ seconds }: Size): number {
  return 3 * seconds + 900;
}

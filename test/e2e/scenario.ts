/** Stands for the path of a built checkout of this commit. The runner builds it from the Git history. */
export interface Release {
  readonly commit: string;
}

export interface Size {
  /** The usual duration on two idle cores, without the preparations. The time limit follows from it. */
  readonly seconds: number;
  /** The CPU time of all its processes, as the summary prints it. The scheduler fills the cores by it. */
  readonly cpuSeconds: number;
  readonly args?: readonly (string | Release)[];
}

/** Returns what this machine lacks, or null. */
export type Requirement = () => string | null;

/** A download or a build. It runs once, before the scenarios that name it, and is quick if its result is cached. */
export interface Preparation {
  readonly name: string;
  /** The arguments of `node`. */
  readonly command: readonly string[];
}

/** A preparation that calls a function which a compiled module exports. */
export function preparation(name: string, module: string, exported: string, ...args: string[]): Preparation {
  return { name, command: ['dist/test/e2e/call.js', module, exported, ...args] };
}

interface Row {
  readonly name: string;
  readonly summary: string;
  /** A change can affect it if a changed path starts with one of these. */
  readonly when: readonly string[];
  readonly short: Size;
  /** Omitted if the scenario has nothing to scale. It keeps the cores as busy as the short size does. */
  readonly full?: Omit<Size, 'cpuSeconds'>;
  readonly needs?: readonly Requirement[];
  /** They run in this order. A `Release` among the arguments needs no entry. */
  readonly prepare?: readonly Preparation[];
  /** The scenario that covers its behaviour. If set, this one runs only with `--full` or by name. */
  readonly coveredBy?: string;
}

export interface ProgramScenario extends Row {
  /** The arguments of `node` that precede those of the size. Exit code 0 means that the scenario passed. */
  readonly command: readonly string[];
}

/** Test files that are too slow for `npm test`. Every test file runs in one of the two commands. */
export interface FileScenario extends Row {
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

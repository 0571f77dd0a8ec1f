import type { PublicData } from '#test/support/public-data.ts';

/** Stands for the path of a built checkout of this commit. The runner builds it from the Git history. */
export interface Release {
  readonly commit: string;
  /** Its local network may take ports that another has reserved, so nothing runs beside it. */
  readonly ignoresReservedPorts?: true;
}

type Arguments = readonly (string | Release)[];

/** Returns what this machine lacks, or null. */
export type Requirement = () => string | null;

/** One process to run. Exit code 0 means that it passed. */
export interface Task {
  readonly name: string;
  /** The arguments of `node`. */
  readonly command: readonly string[];
  /** It has no deadline of its own, so it runs beside the lanes, at a low priority, in the time that they leave. */
  readonly isBackground?: true;
}

/** A download or a build, by a function that a module exports. It is quick if its result is cached. */
export function preparation(name: string, module: string, exported: string, ...args: string[]): Task {
  return { name: `prepare-${name}`, command: ['test/e2e/call.ts', module, exported, ...args], isBackground: true };
}

export interface Scenario extends Task {
  readonly summary: string;
  /** Of the short size, as the summary prints it. It orders the lanes and counts against the budget. */
  readonly cpuSeconds: number;
  /** The arguments for every commit. */
  readonly short?: Arguments;
  /** The arguments with `--full`, if they differ. */
  readonly full?: Arguments;
  /** It repeats what another scenario checks, or exceeds the budget. It runs only with `--full` or by name. */
  readonly isFullOnly?: true;
  /** It fills two cores by itself, so nothing runs beside it. */
  readonly isAlone?: true;
  readonly needs?: readonly Requirement[];
  /** Without these files it does not run, which does not fail even a strict run. */
  readonly data?: PublicData;
  /** They run before it, in this order. A `Release` among the arguments needs no entry. */
  readonly prepare?: readonly Task[];
}

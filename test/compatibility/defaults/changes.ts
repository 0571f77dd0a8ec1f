interface ChangedDefault {
  /** As printed after `BROKEN defaults:`. */
  readonly name: string;
  /** The line that is printed below it. */
  readonly change: string;
  /** Why it changed. Without a step, also why no user notices. */
  readonly reason: string;
  /** Words of the step in CHANGELOG.md, or null if no user notices the change. */
  readonly step: string | null;
}

/** The defaults that differ from those of the last release. See ../README.md. */
export const CHANGED_DEFAULTS: readonly ChangedDefault[] = [];

/** Where this build breaks the last release's programs on purpose. See README.md. */
import type { Edit } from './edits.ts';
import type { Exception } from './verdict.ts';

interface RemovedNames {
  /** A reference that scripts/docs/released-names.integration.test.ts compares. */
  readonly file: string;
  /** As that test prints them. */
  readonly names: readonly string[];
  /** Words of the step in CHANGELOG.md. */
  readonly step: string;
}

/** The changelog's steps, applied to the release's recipes, examples and tests, which must then pass. */
export const EDITS: readonly Edit[] = [];

/** The release's tests that must fail, because they assert the very behaviour that was changed. */
export const EXCEPTIONS: readonly Exception[] = [];

/** The commands, options, codes, metrics, keys and fields of the release that no longer exist. */
export const REMOVED_NAMES: readonly RemovedNames[] = [];

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** What a step of the changelog tells a user to change, in one file of the release. */
export interface Edit {
  /** A page, an example or a test, as a path from the release's root. */
  readonly file: string;
  /** Every occurrence is replaced. */
  readonly from: string;
  readonly to: string;
  /** Words of the step in CHANGELOG.md. */
  readonly step: string;
}

/** Applies the edits in their order. Throws if one finds nothing to replace. */
export function applyEdits(workspace: string, edits: readonly Edit[]): void {
  for (const { file, from, to } of edits) {
    const path = join(workspace, file);
    const parts = readFileSync(path, 'utf8').split(from);
    assert.ok(
      parts.length > 1,
      `STALE ${file}: ${from}\nThe release's file lacks this text. Correct or remove the row.`,
    );
    writeFileSync(path, parts.join(to));
  }
}

import { readFileSync } from 'node:fs';
import { BUILT } from '../../built.ts';
import { attempt } from '../../util/attempt.ts';

/** The commit that this installation was built from, or null if that is unknown (scripts/build/commit.mjs). */
export function buildCommit(): string | null {
  return attempt(() => readFileSync(new URL('threads/commit.txt', BUILT), 'utf8').trim()) ?? null;
}

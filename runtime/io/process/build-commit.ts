import { readFileSync } from 'node:fs';
import { BUILT } from '../../built.ts';

/** The commit that this installation was built from, or null if that is unknown (scripts/build/commit.mjs). */
export function buildCommit(): string | null {
  try {
    return readFileSync(new URL('threads/commit.txt', BUILT), 'utf8').trim();
  } catch {
    return null;
  }
}

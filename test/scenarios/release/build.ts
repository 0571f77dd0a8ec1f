import assert from 'node:assert/strict';
import { join } from 'node:path';
import { version } from '#runtime/io/process/version.ts';
import { outputOf } from '#test/support/command.ts';
import { ROOT } from '#test/support/pages.ts';

export const RELEASE = join(ROOT, 'release');
export const SUFFIX = `${version()}-${process.platform}-${process.arch}`;
export const ACTORS_TARBALL = join(RELEASE, `potoroo-actors-${version()}.tgz`);
export const CLIENT_TARBALL = join(RELEASE, `potoroo-client-${version()}.tgz`);

export async function buildRelease(hasImages: boolean): Promise<void> {
  const command = [process.execPath, 'scripts/release/main.mjs', '--any-node', ...(hasImages ? [] : ['--no-images'])];
  // Compressing Node.js and PostgreSQL is most of the work, and nothing checks the size of the result.
  await outputOf(command, { cwd: ROOT, env: { ...process.env, GZIP: '-1' } });
  const checked = await outputOf(['shasum', '-a', '256', '--check', 'SHA256SUMS'], { cwd: RELEASE });
  assert.equal(checked.match(/: OK$/gm)?.length, hasImages && process.platform === 'linux' ? 5 : 3);
}

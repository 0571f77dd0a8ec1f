import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { CACHE, cached } from '#test/support/cache.ts';
import { ROOT } from '#test/support/pages.ts';

/** The highest protocol version of the latest release. */
export const RELEASED_VERSION = 6;
/** The version from which the upgrade tests switch to the latest one. It is the highest of `PREVIOUS_VERSION_RELEASE`. */
export const PREVIOUS_VERSION = 5;

const keyOf = (commit: string): string => join('releases', commit);

export const checkoutOf = (commit: string): string => join(CACHE, keyOf(commit));

function run(cwd: string, program: string, ...args: string[]): void {
  execFileSync(program, args, { cwd, stdio: 'inherit' });
}

/** Installs and builds an earlier commit in the cache, unless that has been done. */
export function buildRelease(commit: string): void {
  cached(keyOf(commit), (directory) => {
    run(ROOT, 'git', 'archive', '--output', join(directory, 'source.tar'), commit);
    run(directory, 'tar', '-xf', 'source.tar');
    // Its `prepare` script builds the product.
    run(directory, 'npm', 'ci', '--include=dev', '--no-audit', '--no-fund');
  });
}

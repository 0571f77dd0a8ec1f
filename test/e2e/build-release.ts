/** `node build-release.js COMMIT` installs and builds an earlier commit in the cache, unless that has been done. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { cached } from '../support/cache.ts';
import { withExtraCertificates } from '../support/environment.ts';
import { ROOT } from '../support/pages.ts';

const commit = process.argv[2]!;

function run(cwd: string, program: string, ...args: string[]): void {
  execFileSync(program, args, { cwd, env: withExtraCertificates(), stdio: 'inherit' });
}

cached(join('releases', commit), (directory) => {
  run(ROOT, 'git', 'archive', '--output', join(directory, 'source.tar'), commit);
  run(directory, 'tar', '-xf', 'source.tar');
  // Its `prepare` script builds the product.
  run(directory, 'npm', 'ci', '--include=dev', '--no-audit', '--no-fund');
});

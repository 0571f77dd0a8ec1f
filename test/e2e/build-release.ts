/** `node build-release.js COMMIT DIRECTORY` installs and builds an earlier commit, unless that has been done. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withExtraCertificates } from '../support/environment.ts';
import { ROOT } from '../support/pages.ts';

const [commit, directory] = process.argv.slice(2) as [string, string];
const marker = join(directory, '.complete');

function run(cwd: string, program: string, ...args: string[]): void {
  execFileSync(program, args, { cwd, env: withExtraCertificates(), stdio: 'inherit' });
}

if (!existsSync(marker)) {
  console.log(`Building commit ${commit} in ${directory}`);
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  run(ROOT, 'git', 'archive', '--output', join(directory, 'source.tar'), commit);
  run(directory, 'tar', '-xf', 'source.tar');
  // Its `prepare` script builds the product.
  run(directory, 'npm', 'ci', '--include=dev', '--no-audit', '--no-fund');
  writeFileSync(marker, '');
}

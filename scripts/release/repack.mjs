/**
 * Runs after `npm pack`, and replaces its tarball with one whose manifest omits the bundled libraries, which npm would
 * otherwise install a second time, and whose source maps are smaller. Editing package.json before packing
 * would leave it modified after a failure.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { npmPack, stagePackage } from './stage-package.mjs';

// It would upload the first tarball, which it holds in memory.
if (process.env.npm_command === 'publish') {
  console.error('potoroo: publish the packed file instead: npm publish "./$(npm pack --silent)"');
  process.exit(1);
}

const root = join(import.meta.dirname, '../..');
const staging = mkdtempSync(join(tmpdir(), 'potoroo-package-'));
try {
  stagePackage(root, staging);
  // The environment has the directory and the options of the first run, such as --pack-destination and --dry-run.
  const { filename, shasum } = npmPack(process.env.INIT_CWD ?? root, staging);
  console.error(
    `potoroo: repacked ${filename} with its final manifest. Its shasum is ${shasum}, not the one that npm reports.`,
  );
} finally {
  rmSync(staging, { recursive: true, force: true });
}

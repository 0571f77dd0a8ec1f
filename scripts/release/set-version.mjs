/**
 * `npm version VERSION` runs this after it has changed package.json and its lock file. It renames the packages, archives
 * and images wherever a tracked file names them. `npm run docs` then carries the version into the generated files.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';

const { npm_old_version: oldVersion, npm_new_version: newVersion } = process.env;
if (!oldVersion || !newVersion) fail('Run this with: npm version VERSION');

/** These speak of a release of the past, or of other programs' versions. */
const KEPT = ['CHANGELOG.md', 'bench/results', 'test', '*.test.ts', '*go.sum', '*package-lock.json'];
/** The responses of a node, in which every version is its own. */
const RECORDED = 'actors/pocket/rpc/io/openapi/recorded-examples.ts';

const VERSION = `(?<![\\d.])${oldVersion.replace(/[.+]/g, '\\$&')}(?!\\.?\\d)`;
const IN_NAME = `(?<=\\bpotoroo(?:-actors|-client|-operator)?[-:])${VERSION}`;

function fail(message) {
  console.error(`potoroo: ${message}`);
  process.exit(1);
}

function findFiles() {
  const paths = KEPT.map((path) => `:!${path}`);
  const { status, stdout, stderr } = spawnSync('git', ['grep', '-lzIF', oldVersion, '--', ...paths], {
    encoding: 'utf8',
  });
  // Git exits with 1 if nothing matches.
  if (status !== 0 && status !== 1) fail(`The version is set in a Git checkout. ${stderr ?? ''}`);
  return stdout.split('\0').slice(0, -1);
}

for (const file of findFiles()) {
  const text = readFileSync(file, 'utf8');
  const renamed = text.replace(new RegExp(file === RECORDED ? VERSION : IN_NAME, 'g'), newVersion);
  if (renamed === text) continue;
  writeFileSync(file, renamed);
  console.error(`potoroo: set ${newVersion} in ${file}`);
}

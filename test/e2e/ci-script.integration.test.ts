/** Runs a copy of .ci/run in an empty directory, with programs that only print their arguments. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { describe, it } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { ROOT, readPage } from '#test/support/pages.ts';

const PROGRAM = '#!/bin/sh\ncall="$(basename "$0") $*"; echo "$call" >&2; [ "$call" != "$FAILING" ]\n';

function runWithNodes(variables: { CI?: string; FAILING?: string }, ...args: string[]) {
  const root = temporaryDirectory();
  const programs = join(root, '.ci');
  for (const directory of [programs, join(root, 'operator')]) mkdirSync(directory);
  copyFileSync(join(ROOT, '.ci', 'run'), join(programs, 'run'));
  for (const name of ['install-programs', 'npm', 'gofmt', 'actionlint']) {
    writeFileSync(join(programs, name), PROGRAM, { mode: 0o755 });
  }
  for (const version of ['oldest', 'shipped']) {
    const directory = join(root, 'potoroo-tests', 'node', version, 'bin');
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, 'node'), `#!/bin/sh\necho "${version} $*" >&2\n`, { mode: 0o755 });
  }
  const env = { XDG_CACHE_HOME: root, PATH: [programs, process.env.PATH].join(delimiter), ...variables };
  const { status, stdout, stderr } = spawnSync('bash', ['.ci/run', ...args], { cwd: root, env, encoding: 'utf8' });
  const options = /e2e\/main.js ?(.*)$/m.exec(stderr)?.[1];
  const failed = [...stdout.matchAll(/^(\w+) +\d+:\d\d +\d+:\d\d +FAILED/gm)].map(([, phase]) => phase);
  const nodes = [...stderr.matchAll(/^(oldest|shipped) (\S+)/gm)].map(([call]) => call);
  return { outcome: { status, failed, options }, nodes };
}

const runScript = (...call: Parameters<typeof runWithNodes>) => runWithNodes(...call).outcome;

describe('.ci/run', { skip: process.platform !== 'linux' }, () => {
  it('runs every scenario, and passes its options on', () => {
    assert.deepEqual(runScript({}), { status: 0, failed: [], options: '' });
    assert.match(runScript({ CI: 'true' }).options!, /^--budget 4\d{3} --strict$/);
    assert.equal(runScript({ CI: 'true' }, '--full').options, '--full --strict');
  });

  it('goes on after a failed phase, also one in the background, and fails at the end', () => {
    for (const [FAILING, ...failed] of [
      ['install-programs --all', 'programs'],
      ['npm test', 'oldest', 'tests'],
    ]) {
      assert.deepEqual(runScript({ FAILING }), { status: 1, failed, options: '' });
    }
  });

  it('runs the tests on both versions of Node.js, and the scenarios on the shipped one', () => {
    assert.deepEqual(runWithNodes({}).nodes, [
      'oldest --version',
      'shipped --version',
      'shipped dist/test/e2e/main.js',
    ]);
  });

  it('installs the oldest Node.js of the package, and the one of the archive and the image', () => {
    const find = (file: string, pattern: RegExp) => pattern.exec(readPage(file))![1];
    assert.equal(find('.ci/install-programs', /^oldest_node=(.*)/m), find('package.json', /"node": "\^(\S+)/));
    const shipped = find('.ci/install-programs', /^shipped_node=(\d+)/m);
    assert.equal(find('scripts/release/main.mjs', /SHIPPED_NODE = (\d+)/), shipped);
    assert.equal(find('deploy/docker/Dockerfile', /FROM node:(\d+)/), shipped);
  });

  it('ends if the build fails', () => {
    const { status, failed, options } = runScript({ FAILING: 'npm run --silent pretest' });
    assert.deepEqual({ status, failed, options }, { status: 1, failed: ['build'], options: undefined });
  });
});

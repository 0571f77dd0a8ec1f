/** Runs a copy of .ci/run in an empty directory, with programs that only print their arguments. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { describe, it } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { ROOT, readPage } from '#test/support/pages.ts';

const PROGRAM = '#!/bin/sh\ncall="$(basename "$0") $*"; echo "$call" >&2; [ "$call" != "$FAILING" ]\n';
/** The excerpts are real. So is the runner of the scenarios, if `SCENARIO` has its arguments. */
const NODE = `#!/bin/sh
case "$1" in test/e2e/print-excerpts.ts) cd "$ROOT" && exec "$NODE" "$@" ;; esac
case "$1 $SCENARIO" in test/e2e/main.ts\\ ?*) cd "$ROOT" && exec "$NODE" "$@" $SCENARIO ;; esac
echo "shipped $*"; [ "node $*" != "$FAILING" ]
`;

function runWithNode(variables: { CI?: string; FAILING?: string; SCENARIO?: string }, ...args: string[]) {
  const root = temporaryDirectory();
  const programs = join(root, '.ci');
  for (const directory of [programs, join(root, 'operator')]) mkdirSync(directory);
  copyFileSync(join(ROOT, '.ci', 'run'), join(programs, 'run'));
  for (const name of ['install-programs', 'npm', 'gofmt', 'actionlint']) {
    writeFileSync(join(programs, name), PROGRAM, { mode: 0o755 });
  }
  const directory = join(root, 'potoroo-tests', 'node', 'shipped', 'bin');
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, 'node'), NODE, { mode: 0o755 });
  const PATH = [programs, process.env.PATH].join(delimiter);
  const env = { XDG_CACHE_HOME: root, PATH, ROOT, NODE: process.execPath, ...variables };
  const { status, stdout } = spawnSync('bash', ['.ci/run', ...args], { cwd: root, env, encoding: 'utf8' });
  const options = /e2e\/main.ts --failures \S+ ?(.*)$/m.exec(stdout)?.[1];
  const failed = [...stdout.matchAll(/^(\w+) +\d+:\d\d +\d+:\d\d +FAILED/gm)].map(([, phase]) => phase);
  const nodes = [...stdout.matchAll(/^shipped (\S+)/gm)].map(([, argument]) => argument);
  return { outcome: { status, failed, options }, nodes, ending: stdout.split(/^total .*\n/m)[1]! };
}

const runScript = (...call: Parameters<typeof runWithNode>) => runWithNode(...call).outcome;

describe('.ci/run', { skip: process.platform !== 'linux' }, () => {
  it('runs every scenario, and passes its options on', () => {
    assert.deepEqual(runScript({}), { status: 0, failed: [], options: '' });
    assert.match(runScript({ CI: 'true' }).options!, /^--budget 4\d{3} --strict$/);
    assert.equal(runScript({ CI: 'true' }, '--full').options, '--full --strict');
  });

  it('goes on after a failed phase, also one in the background, and fails at the end', () => {
    for (const [FAILING, ...failed] of [
      ['install-programs --all', 'programs'],
      ['npm test', 'tests'],
    ]) {
      assert.deepEqual(runScript({ FAILING }), { status: 1, failed, options: '' });
    }
  });

  it('ends with an excerpt of each phase and each scenario that has failed', () => {
    assert.equal(runWithNode({}).ending, '');
    const { outcome, ending } = runWithNode({ FAILING: 'npm test', SCENARIO: 'cluster -- --unknown' });
    assert.deepEqual(outcome.failed, ['tests', 'scenarios']);
    assert.match(ending, /^\n--- cluster: the end of its log\n.*--unknown.*\nFailed: exit code 1\n--- tests: /s);
    assert.match(ending, /--- tests: the end of its log\nshipped --version\nnpm test\n$/);
  });

  it('runs the build, the tests and the scenarios on the shipped Node.js', () => {
    assert.deepEqual(runWithNode({}).nodes, ['scripts/prepare.mjs', '--version', 'test/e2e/main.ts']);
  });

  it('installs the Node.js of the package, the archive and the image', () => {
    const find = (file: string, pattern: RegExp) => pattern.exec(readPage(file))![1];
    const shipped = find('.ci/install-programs', /^shipped_node=(\d+)/m);
    assert.equal(find('package.json', /"node": ">=(\d+)/), shipped);
    assert.equal(find('scripts/release/main.mjs', /SHIPPED_NODE = (\d+)/), shipped);
    assert.equal(find('deploy/docker/Dockerfile', /FROM node:(\d+)/), shipped);
  });

  it('ends if the build fails', () => {
    const { status, failed, options } = runScript({ FAILING: 'node scripts/prepare.mjs' });
    assert.deepEqual({ status, failed, options }, { status: 1, failed: ['build'], options: undefined });
  });
});

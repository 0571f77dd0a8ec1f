import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, existsSync, linkSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { runProgram } from '#test/support/command.ts';
import { ROOT } from '#test/support/pages.ts';

const directory = temporaryDirectory();
const node = (...words: string[]) => spawnSync(process.execPath, words, { encoding: 'utf8' });
const script = (name: string) => import(pathToFileURL(join(ROOT, 'scripts/build', name)).href);
const { patchPackages } = await script('patched-packages.mjs');

/** Returns the root. @param name a directory, or the name of one in `directory` */
function write(name: string, files: Record<string, string>): string {
  const root = resolve(directory, name);
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return root;
}

describe('the build', () => {
  it('is not reached with an older Node.js, which npm and its scripts reject before they install', () => {
    const root = write('older', {
      'older.cjs': `Object.defineProperty(process.versions, 'node', { value: '25.0.0' });
Object.defineProperty(process, 'version', { value: 'v25.0.0' });`,
    });
    const scripts = ['scripts/prepare.mjs', 'scripts/check-platform.mjs'];
    for (const path of ['bin', '.npmrc', 'package.json', 'package-lock.json', ...scripts]) {
      cpSync(join(ROOT, path), join(root, path), { recursive: true });
    }
    const env = { PATH: process.env.PATH, HOME: root, NODE_OPTIONS: `-r "${join(root, 'older.cjs')}"` };
    for (const command of ['start', 'test', 'ci']) {
      const { status, stderr } = spawnSync('npm', [command, '--offline'], { cwd: root, env, encoding: 'utf8' });
      assert.equal(status, 1, command);
      assert.match(stderr, command === 'ci' ? /Required: .*>=26/ : /^error NODE_VERSION_UNSUPPORTED/m, command);
      assert.equal(existsSync(join(root, 'node_modules')), false, command);
    }
  });

  it('is preceded by what to do on an unsupported platform', () => {
    const root = join(directory, 'platforms');
    for (const path of ['bin', 'package.json', 'scripts/prepare.mjs', 'scripts/check-platform.mjs']) {
      cpSync(join(ROOT, path), join(root, path), { recursive: true });
    }
    chmodSync(join(root, 'scripts/check-platform.mjs'), 0o777);
    write('platforms', { 'npm.cjs': '', 'scripts/build/main.mjs': 'console.log("built");' });
    for (const [platform, arch, release, glibc, event, expected] of [
      ['win32', 'x64', '10.0', '', 'prestart', /^error PLATFORM_UNSUPPORTED: .*WSL 2.*\n$/],
      ['win32', 'x64', '10.0', '', 'prepack', /^warning .*WSL 2.*installing.*built/s],
      ['linux', 'x64', '6.1', '', 'prestart', /^warning .*Alpine.*PROGRAMS.*installing.*built/s],
      ['linux', 's390x', '6.1', '2.36', 'prestart', /^warning .*linux on s390x/],
      ['linux', 'x64', '6.1-microsoft', '2.36', 'prestart', /^warning .*Windows drive/],
      ['darwin', 'arm64', '21.6.0', '', 'prestart', /^warning .*macOS before 13/],
      ['darwin', 'arm64', '22.1.0', '', 'prestart', /^potoroo: installing/],
    ] as const) {
      const preload = `Object.defineProperties(process, { platform: { value: '${platform}' }, arch: { value: '${arch}' } });
require('node:os').release = () => '${release}';
process.report.getReport = () => ({ header: { glibcVersionRuntime: '${glibc}' } });`;
      write('platforms', { 'machine.cjs': preload });
      const options = { cwd: root, env: { npm_lifecycle_event: event, npm_execpath: 'npm.cjs' } };
      assert.match(
        String(spawnSync(process.execPath, ['-r', join(root, 'machine.cjs'), 'scripts/prepare.mjs'], options).stderr),
        expected,
      );
    }
  });

  it('fails without development packages, and the launcher says what is missing', () => {
    const clone = join(directory, 'clone');
    for (const path of ['bin', 'scripts', 'package.json', 'tsconfig.json']) {
      cpSync(join(ROOT, path), join(clone, path), { recursive: true });
    }
    const { status, stderr } = node(join(clone, 'scripts/build/main.mjs'), 'product');
    assert.equal(status, 1);
    assert.match(stderr, /npm pack/);
    assert.match(node(join(clone, 'bin', 'potoroo')).stderr, /^error INSTALLATION_BROKEN/);
  });

  it('finds the commit in a Docker context, in an archive and in the environment', async () => {
    const { findCommit } = await script('commit.mjs');
    const commit = 'c0ffee'.padEnd(40, '0');
    const head = { '.git/HEAD': 'ref: refs/heads/main\n' };
    assert.equal(findCommit(write('loose', { ...head, '.git/refs/heads/main': `${commit}\n` })), commit);
    assert.equal(findCommit(write('packed', { ...head, '.git/packed-refs': `${commit} refs/heads/main\n` })), commit);
    assert.equal(findCommit(write('archive', { 'scripts/build/commit.txt': `${commit}\n` })), commit);
    const bare = write('bare', { 'scripts/build/commit.txt': '$Format:%H$\n' });
    assert.equal(findCommit(bare), undefined);
    assert.equal(findCommit(bare, commit), commit);
    assert.throws(() => findCommit(bare, 'main'), /POTOROO_COMMIT/);
  });

  it('applies a hunk of a patch only where it alone fits', async () => {
    const { applyPatch } = await script('patched-packages.mjs');
    const patch = 'Reason\n--- a/file\n+++ b/file\n@@ -1,3 +1,3 @@\n a\n \n--b\n++$&\n';
    assert.equal(applyPatch('a\n\n-b\n', patch), 'a\n\n+$&\n');
    assert.equal(applyPatch('moved\na\n\n-b\nc\n', patch), 'moved\na\n\n+$&\nc\n');
    for (const source of ['a\n\n-bb\n', 'aa\n\n-b\n', 'a\n\n-b\nc\n'.repeat(2)]) {
      assert.throws(() => applyPatch(source, patch), /Update this hunk/);
    }
    assert.throws(() => applyPatch('a\n', 'Reason\n'), /no hunks/);
  });

  it('fails for a rewrite or a patch that matches no file', async () => {
    const { checkRewrittenInputs } = await script('rewritten-inputs.mjs');
    const inputs = { 'node_modules/undici/index.js': {}, 'node_modules/postgres/lib/connection.js': {} };
    assert.throws(
      () => checkRewrittenInputs([{ inputs }]),
      ({ message }: Error) => /zod.*postgres/s.test(message) && !message.includes('undici'),
    );
  });

  it('fails for a package that reads the wall clock, unless it needs dates or gets the steady clock', async () => {
    const { checkClockReads, useSteadyClock } = await script('steady-clock.mjs');
    const files = {
      'node_modules/pino/time.js': 'Date.now()',
      'node_modules/libp2p/dist/rewritten.js': useSteadyClock('Date.now() - new Date()'),
      'node_modules/libp2p/dist/aliased.js': useSteadyClock('const now = Date.now;'),
      'node_modules/libp2p/moved.js': 'Date.now()',
      'node_modules/a/parser.js': 'new Date(text)',
      'node_modules/a/timer.js': '+new Date',
    };
    const packages = new Map(Object.keys(files).map((file) => [file.split('/', 2).join('/'), [] as string[]]));
    for (const file of Object.keys(files)) packages.get(file.split('/', 2).join('/'))!.push(file);
    assert.throws(
      () => checkClockReads(write('clocks', files), packages),
      /mjs:\n.*aliased.js\n.*moved.js\n.*timer.js$/,
    );
  });

  it('fails for a bundled package without a licence text', async () => {
    const { licences } = await script('licences.mjs');
    const root = write('unlicensed', {
      'node_modules/a/package.json': '{"name":"a","version":"1.0.0","license":"MIT"}',
    });
    assert.throws(() => licences(root, new Map([['node_modules/a', []]])), /a 1\.0\.0 \(MIT\) has no licence file/);
  });

  it('lists every package that has a notice in the SBOM', () => {
    const notices = ['threads', 'page'].map((part) => readFileSync(join(ROOT, 'dist', part, 'LICENSES.txt'), 'utf8'));
    for (const text of notices) assert.match(text, /Copyright 2008 Google/);
    const { components } = JSON.parse(readFileSync(join(ROOT, 'dist', 'sbom.cdx.json'), 'utf8'));
    const listed = new Set(components.map((one: { name: string; version: string }) => `${one.name} ${one.version}`));
    const noticed = [...notices.join('').matchAll(/^([@a-z]\S* \d+\.\d+\.\S+) \(/gm)].map(([, name]) => name);
    assert.ok(noticed.length > 100);
    assert.deepEqual(
      noticed.filter((name) => !listed.has(name)),
      [],
    );
  });
});

describe('patchPackages', () => {
  const DRIVER = 'node_modules/postgres/src/connection.js';
  const STEADY = 'node_modules/a/node_modules/libp2p/dist/src/ping/timeout.js';
  const WALL = 'node_modules/pino/dist/src/time.js';
  const patchTo = (line: string) => ({ 'patches/postgres.patch': `@@ -1,2 +1,2 @@\n a\n-b\n+${line}\n` });
  const read = (root: string, path: string) => readFileSync(join(root, path), 'utf8');

  function install(): string {
    const packages = { '': {}, 'node_modules/a/node_modules/libp2p': {}, 'node_modules/pino': {} };
    return write(temporaryDirectory(), {
      ...patchTo('first'),
      'package-lock.json': JSON.stringify({ packages }),
      [DRIVER]: 'a\nb\n',
      [STEADY]: 'Date.now()',
      [WALL]: 'Date.now()',
    });
  }

  it('applies the patch and the steady clock, and writes nothing the second time', () => {
    const root = install();
    patchPackages(root);
    assert.equal(read(root, DRIVER), 'a\nfirst\n');
    assert.match(read(root, STEADY), /performance\.now\(\)/);
    assert.equal(read(root, WALL), 'Date.now()');
    const identify = () => [DRIVER, STEADY].map((path) => [statSync(join(root, path)).ino, read(root, path)]);
    const before = identify();
    patchPackages(root);
    assert.deepEqual(identify(), before);
  });

  it('applies a changed patch to the original', () => {
    const root = install();
    for (const line of ['first', 'second', 'third']) {
      patchPackages(write(root, patchTo(line)));
      assert.equal(read(root, DRIVER), `a\n${line}\n`);
    }
  });

  it('leaves another hard link to a file unchanged', () => {
    const root = install();
    linkSync(join(root, DRIVER), join(root, 'link'));
    patchPackages(root);
    assert.equal(read(root, 'link'), 'a\nb\n');
  });
});

describe('npm run release', () => {
  /** A checkout without packages, whose build fails. */
  const clone = temporaryDirectory();
  for (const path of ['scripts', 'package.json']) cpSync(join(ROOT, path), join(clone, path), { recursive: true });
  write(clone, { 'scripts/prepare.mjs': 'process.exit(1);', 'release/earlier': '' });
  const release = (...words: string[]) =>
    runProgram([process.execPath, join(clone, 'scripts/release/main.mjs'), ...words]);

  it('prints its usage without building', async () => {
    const { code, stdout, stderr } = await release('--help');
    assert.deepEqual([code, stderr], [0, '']);
    assert.match(stdout, /^Usage: npm run release .*--no-images.*^Examples:/ms);
  });

  it('refuses a wrong option in one line', async () => {
    const { code, stderr } = await release('--no-image');
    assert.equal(code, 2);
    assert.match(stderr, /^potoroo: .*'--no-image'.* --help\n$/);
  });

  it('reports a failed build in one line, and keeps the earlier release', async () => {
    const { code, stderr } = await release('--any-node');
    assert.deepEqual([code, stderr], [1, 'potoroo: nothing was released, because the build failed\n']);
    assert.ok(existsSync(join(clone, 'release/earlier')));
  });
});

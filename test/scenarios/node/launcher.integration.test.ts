// @every-node: the launcher checks the version
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { MALLOC_SETTINGS } from '#nodes/malloc.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { ROOT } from '#test/support/pages.ts';

const directory = temporaryDirectory();

const POTOROO = join(ROOT, 'bin', 'potoroo');
const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
const node = (...words: string[]) => spawnSync(process.execPath, words, { encoding: 'utf8' });
const script = (name: string) => import(pathToFileURL(join(ROOT, 'scripts/build', name)).href);

function write(root: string, files: Record<string, string>): string {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(join(directory, root, path, '..'), { recursive: true });
    writeFileSync(join(directory, root, path), text);
  }
  return join(directory, root);
}

describe('bin/potoroo', () => {
  it('prints the version, then the commit', async () => {
    const commit = (await script('commit.mjs')).findCommit(ROOT);
    assert.equal(node(POTOROO, '--version').stdout, commit ? `${version} (commit ${commit})\n` : `${version}\n`);
  });

  it('rejects Node.js versions that lack what it uses', () => {
    const supported = { '18.20.4': false, '20.18.3': false, '21.7.3': false, '22.1.0': false, '22.2.0': true };
    for (const [reported, isSupported] of Object.entries(supported)) {
      const preload = `Object.defineProperty(process.versions, 'node', { value: '${reported}' });`;
      const { status, stderr } = node('-r', join(write('preload', { 'a.cjs': preload }), 'a.cjs'), POTOROO, '-V');
      assert.equal(status, isSupported ? 0 : 1, reported);
      assert.equal(stderr.startsWith('error NODE_VERSION_UNSUPPORTED'), !isSupported, reported);
    }
  });

  it("becomes Node.js with the allocator's settings, unless the operator has others", () => {
    const preload = 'console.log(JSON.stringify({ ...process.env, pid: process.pid })); process.exit(7);';
    const NODE_OPTIONS = `-r "${join(write('malloc', { 'a.cjs': preload }), 'a.cjs')}"`;
    for (const own of [{}, { MALLOC_ARENA_MAX: '8' }]) {
      const env = { PATH: dirname(process.execPath), NODE_OPTIONS, ...own };
      const { pid, status, stdout } = spawnSync(POTOROO, { env, encoding: 'utf8' });
      const seen = JSON.parse(stdout);
      assert.deepEqual([status, seen], [7, { ...seen, ...MALLOC_SETTINGS, ...own, pid }]);
    }
  });

  it("sets variables that glibc's allocator still reads", (t) => {
    const { sharedObjects } = process.report.getReport() as { sharedObjects: string[] };
    const loader = sharedObjects.find((path) => path.includes('/ld-linux'));
    const listed = loader && spawnSync(loader, ['--list-tunables'], { env: MALLOC_SETTINGS, encoding: 'utf8' }).stdout;
    if (!listed) return t.skip('glibc 2.33 and later only');
    for (const [variable, value] of Object.entries(MALLOC_SETTINGS)) {
      const tunable = variable.replace(/^MALLOC_|_$/g, '').toLowerCase();
      assert.match(listed, new RegExp(`^glibc.malloc.${tunable}: 0x${Number(value).toString(16)} `, 'm'));
    }
  });

  it('names an address-space limit', { skip: process.platform !== 'linux' }, () => {
    const network = ['localnet', '--validators', '1', '--no-relays', '--blocks', '1', '--dir', join(directory, 'net')];
    const limited = ['-c', 'ulimit -v 50000000; exec "$@"', 'sh', process.execPath, POTOROO, ...network];
    const { status, stderr } = spawnSync('sh', limited, { encoding: 'utf8' });
    assert.equal(status, 1);
    assert.match(stderr.trimEnd().split('\n').at(-1)!, /^error .*address space.*ulimit -v/);
  });
});

describe('the build', () => {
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

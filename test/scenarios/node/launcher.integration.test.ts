import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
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

function writePreload(source: string): string {
  const path = join(temporaryDirectory(), 'preload.cjs');
  writeFileSync(path, source);
  return path;
}

describe('bin/potoroo', () => {
  it('prints the version, then the commit', async () => {
    const commit = (await import(pathToFileURL(join(ROOT, 'scripts/build/commit.mjs')).href)).findCommit(ROOT);
    assert.equal(node(POTOROO, '--version').stdout, commit ? `${version} (commit ${commit})\n` : `${version}\n`);
  });

  it('rejects Node.js versions that lack what it uses', () => {
    const supported = { '25.16.0': false, '26.14.9': false, '26.15.0': true, '27.0.0': true };
    for (const [reported, isSupported] of Object.entries(supported)) {
      const preload = `Object.defineProperty(process.versions, 'node', { value: '${reported}' });`;
      const { status, stderr } = node('-r', writePreload(preload), POTOROO, '-V');
      assert.equal(status, isSupported ? 0 : 1, reported);
      assert.equal(/^error NODE_VERSION_UNSUPPORTED: .*Node\.js 26.*\n$/.test(stderr), !isSupported, reported);
    }
  });

  it("becomes Node.js with the allocator's settings, unless the operator has others", () => {
    const preload = 'console.log(JSON.stringify({ ...process.env, pid: process.pid })); process.exit(7);';
    const NODE_OPTIONS = `-r "${writePreload(preload)}"`;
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

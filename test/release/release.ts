/** `npm run test:release` tries what `npm run release` has written. The images need root, umoci and crane. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { version } from '../../cli/version.ts';

const RELEASE = fileURLToPath(new URL('../../../release/', import.meta.url));
const SUFFIX = `${version()}-${process.platform}-${process.arch}`;
const OPTIONS = { encoding: 'utf8', timeout: 300_000 } as const;

const scratch = mkdtempSync(join(tmpdir(), 'potoroo release '));
chmodSync(scratch, 0o755);
after(() => rmSync(scratch, { recursive: true, force: true }));

function locate(program: string): string {
  return spawnSync('sh', ['-c', `command -v ${program}`], OPTIONS).stdout.trim();
}

describe('the release', () => {
  it('has a checksum for each file', () => {
    const checked = execFileSync('shasum', ['-a', '256', '--check', 'SHA256SUMS'], { ...OPTIONS, cwd: RELEASE });
    assert.equal(checked.match(/: OK$/gm)?.length, process.platform === 'linux' ? 3 : 1);
  });

  it('runs the local network through a link, without Node.js or npm on the PATH', () => {
    execFileSync('tar', ['-xzf', join(RELEASE, `potoroo-${SUFFIX}.tar.gz`), '-C', scratch]);
    const path = join(scratch, 'bin');
    mkdirSync(path);
    for (const program of ['dirname', 'readlink', 'rm']) symlinkSync(locate(program), join(path, program));
    symlinkSync(join(scratch, `potoroo-${SUFFIX}/bin/potoroo`), join(path, 'potoroo'));
    const run = spawnSync('potoroo', ['localnet', '--blocks', '3'], { ...OPTIONS, cwd: scratch, env: { PATH: path } });
    assert.equal(run.status, 0, run.stdout + run.stderr);
  });
});

const missing = ['umoci', 'crane', 'unshare', 'chroot'].filter((program) => locate(program) === '');
const skip = process.getuid?.() !== 0 ? 'needs root' : missing.length > 0 && `needs ${missing.join(', ')}`;

describe('the images', { skip }, () => {
  /** Unpacks an image and runs its entry point as its user, with a read-only root and no files of this machine but /dev and /proc. */
  function runImage(repository: string, args: readonly string[]): string {
    const archive = join(RELEASE, `${repository}-${SUFFIX}.oci.tar`);
    assert.match(execFileSync('crane', ['validate', '--tarball', archive], OPTIONS), /PASS/);
    const [layout, bundle] = [join(scratch, `${repository}-layout`), join(scratch, repository)];
    mkdirSync(layout);
    execFileSync('tar', ['-xf', archive, '-C', layout]);
    execFileSync('umoci', ['unpack', '--image', `${layout}:${version()}`, bundle]);
    const { args: command, env, user } = JSON.parse(readFileSync(join(bundle, 'config.json'), 'utf8')).process;
    const entrypoint = command.filter((word: string) => word.startsWith('/'));
    const script = `set -e; cd "$0"; mkdir dev proc; mount --bind . .; cd "$0"; mount -o remount,bind,ro .
      mount --rbind /dev dev; mount -t proc proc proc; mount -t tmpfs tmp tmp; exec env -i "$@"`;
    const chroot = [...env, locate('chroot'), `--userspec=${user.uid}:${user.gid}`, '.', ...entrypoint, ...args];
    const run = spawnSync('unshare', ['--mount', 'sh', '-c', script, join(bundle, 'rootfs'), ...chroot], OPTIONS);
    assert.equal(run.status, 0, run.stdout + run.stderr);
    return run.stdout + run.stderr;
  }

  it('run a node with its embedded database', () => {
    assert.match(
      runImage('potoroo', ['localnet', '--dir', '/tmp/net', '--validators', '1', '--blocks', '3']),
      /height/,
    );
  });

  it('run the operator', () => {
    assert.match(runImage('potoroo-operator', ['--help']), /PotorooNetwork/);
  });
});

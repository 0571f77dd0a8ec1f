/** The scenario `release` builds the release and runs it. The images need root, umoci and crane. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { encodeKeyFile } from '../../actors/pocket/keys/key-format.ts';
import { devnetGenesis, newDevnetKey } from '../../config/devnet.ts';
import { localnetLayout, readStatus } from '../../local-network/files.ts';
import { version } from '../../runtime/io/process/version.ts';
import { environmentOf, LARGE_MACHINE } from '../../runtime/testing/machines.ts';
import { BATCH_TRANSFERS, commitBatch } from '../support/checks/signature-pool.ts';
import { retryUntil } from '../support/command.ts';
import { withExtraCertificates } from '../support/environment.ts';
import { seedsIn } from '../support/networks/account-seeds.ts';
import { ROOT } from '../support/pages.ts';
import { findProgram } from '../support/programs.ts';
import { RunningProcess } from '../support/running-command.ts';

const RELEASE = join(ROOT, 'release');
const SUFFIX = `${version()}-${process.platform}-${process.arch}`;
const OPTIONS = { encoding: 'utf8', timeout: 300_000 } as const;

const scratch = mkdtempSync(join(tmpdir(), 'potoroo release '));
chmodSync(scratch, 0o755);
after(() => rmSync(scratch, { recursive: true, force: true }));

execFileSync(process.execPath, ['scripts/release/main.mjs', '--any-node'], {
  cwd: ROOT,
  env: withExtraCertificates(),
  stdio: 'inherit',
});

describe('the release', () => {
  it('has a checksum for each file', () => {
    const checked = execFileSync('shasum', ['-a', '256', '--check', 'SHA256SUMS'], { ...OPTIONS, cwd: RELEASE });
    assert.equal(checked.match(/: OK$/gm)?.length, process.platform === 'linux' ? 4 : 2);
  });

  it('runs the local network through a link, without Node.js or npm on the PATH, on a large machine', async (t) => {
    execFileSync('tar', ['-xzf', join(RELEASE, `potoroo-${SUFFIX}.tar.gz`), '-C', scratch]);
    const path = join(scratch, 'bin');
    mkdirSync(path);
    for (const program of ['dirname', 'readlink', 'rm']) symlinkSync(findProgram(program)!, join(path, program));
    symlinkSync(join(scratch, `potoroo-${SUFFIX}/bin/potoroo`), join(path, 'potoroo'));
    const env = { PATH: path, ...environmentOf(LARGE_MACHINE) };
    const network = new RunningProcess(['potoroo', 'localnet', '--json'], { cwd: scratch, env });
    t.after(() => network.end());
    const layout = localnetLayout(join(scratch, 'localnet'));
    const allRun = () => readStatus(layout).nodes.every(({ state }) => state === 'running');
    await retryUntil('all nodes run', allRun, OPTIONS.timeout, () => network.assertRunning());
    assert.ok((await commitBatch(readStatus(layout).nodes[0]!, seedsIn(layout.accounts)[0]!)) >= BATCH_TRANSFERS);
    assert.equal(await network.end('SIGINT'), 0, network.output);
    assert.equal(JSON.parse(network.stdout).actor_restarts, 0);
  });
});

const missing = ['umoci', 'crane', 'unshare', 'chroot'].filter((program) => findProgram(program) === undefined);
const skip = process.getuid?.() !== 0 ? 'needs root' : missing.length > 0 && `needs ${missing.join(', ')}`;

/** Runs an image's entry point. @param volumes directories of this machine, by their mount point */
type RunImage = (args: readonly string[], volumes?: Readonly<Record<string, string>>) => string;

/** Unpacks an image. It runs as its user, with a read-only root and no host files but /dev, /proc and its volumes. */
function unpackImage(repository: string): RunImage {
  const archive = join(RELEASE, `${repository}-${SUFFIX}.oci.tar`);
  assert.match(execFileSync('crane', ['validate', '--tarball', archive], OPTIONS), /PASS/);
  const [layout, bundle] = [join(scratch, `${repository}-layout`), join(scratch, repository)];
  mkdirSync(layout);
  execFileSync('tar', ['-xf', archive, '-C', layout]);
  execFileSync('umoci', ['unpack', '--image', `${layout}:${version()}`, bundle]);
  const { args: command, env, user } = JSON.parse(readFileSync(join(bundle, 'config.json'), 'utf8')).process;
  const entrypoint = command.filter((word: string) => word.startsWith('/'));
  const root = join(bundle, 'rootfs');
  return (args, volumes = {}) => {
    for (const path of ['dev', 'proc', ...Object.keys(volumes)]) mkdirSync(join(root, path), { recursive: true });
    const binds = Object.entries(volumes).map(([path, source]) => `mount --bind '${source}' .${path};`);
    const script = `set -e; cd "$0"; mount --bind . .; cd "$0"; mount -o remount,bind,ro .; ${binds.join(' ')}
      mount --rbind /dev dev; mount -t tmpfs -o size=64m shm dev/shm; mount -t proc proc proc; mount -t tmpfs tmp tmp
      exec env -i "$@"`;
    const chroot = [...env, findProgram('chroot'), `--userspec=${user.uid}:${user.gid}`, '.', ...entrypoint, ...args];
    const run = spawnSync('unshare', ['--mount', 'sh', '-c', script, root, ...chroot], OPTIONS);
    assert.equal(run.status, 0, run.stdout + run.stderr);
    return run.stdout + run.stderr;
  };
}

/** Lays files out as the kubelet does for a Secret under `fsGroup: 1000`: owned by root, and behind two links. */
function projectFiles(files: Readonly<Record<string, string>>): string {
  const volume = mkdtempSync(join(scratch, 'secret-'));
  const data = join(volume, '..2026_01_01');
  mkdirSync(data);
  symlinkSync(basename(data), join(volume, '..data'));
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(join(data, name), text, { mode: 0o440 });
    symlinkSync(`..data/${name}`, join(volume, name));
  }
  execFileSync('chgrp', ['-R', '1000', volume]);
  chmodSync(volume, 0o3777);
  chmodSync(data, 0o2755);
  return volume;
}

describe('the images', { skip }, () => {
  let runNode: RunImage;
  before(() => {
    runNode = unpackImage('potoroo');
  });

  it('run a node with its embedded database', () => {
    assert.match(runNode(['localnet', '--dir', '/tmp/net', '--validators', '1', '--blocks', '3']), /height/);
  });

  it("run a validator on a pod's volumes, also after the kubelet has applied fsGroup", async () => {
    const key = newDevnetKey();
    const validators = [{ ...key, serviceUrl: 'alice.default.svc:42069' }];
    const config = {
      p2p: { listen: ['/ip4/127.0.0.1/tcp/0'] },
      rpc: { port: 0 },
      telemetry: { port: 0 },
      signer: { password_file: '/etc/potoroo/password' },
    };
    const inputs = projectFiles({
      'config.json': JSON.stringify(config),
      'genesis.json': devnetGenesis({ chainId: 'pod-1', validators, funded: [] }),
      'key.json': await encodeKeyFile(key.seed, { password: 'correct horse' }),
      password: 'correct horse',
    });
    // The local-path provisioner of kind and k3s makes a directory like this.
    const home = mkdtempSync(join(scratch, 'home-'));
    chmodSync(home, 0o777);
    const volumes = { '/etc/potoroo': inputs, '/var/lib/potoroo': home };
    const prepare = [
      ...['kubernetes', 'prepare-home', '--config=/etc/potoroo/config.json'],
      ...['--genesis=/etc/potoroo/genesis.json', '--validator-key=/etc/potoroo/key.json'],
    ];
    for (const height of [2, 4]) {
      runNode(prepare, volumes);
      assert.match(runNode(['start', `--halt-height=${height}`], volumes), /HALT_HEIGHT_REACHED/);
      execFileSync('chgrp', ['-R', '1000', home]);
      execFileSync('chmod', ['-R', 'g+rwX', home]);
      execFileSync('find', [home, '-type', 'd', '-exec', 'chmod', 'g+s', '{}', '+']);
    }
  });

  it('run the operator', () => {
    assert.match(unpackImage('potoroo-operator')(['--help']), /PotorooNetwork/);
  });
});

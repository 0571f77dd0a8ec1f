/** The container images of the release and of the Dockerfile, without a container engine. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { devnetGenesis, newDevnetKey } from '#config/devnet.ts';
import { encodeKeyFile } from '#keys/key-format.ts';
import { version } from '#runtime/io/process/version.ts';
import { outputOf } from '#test/support/command.ts';
import { ROOT } from '#test/support/pages.ts';
import { findProgram } from '#test/support/programs.ts';
import type { ScenarioContext } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { RELEASE, SUFFIX } from './build.ts';

const OPTIONS = { encoding: 'utf8', timeout: 300_000 } as const;

export async function checkDockerfile(): Promise<void> {
  if (reportMissing([])) return;
  await outputOf([process.execPath, 'scripts/check/image.mjs'], { cwd: ROOT });
}

export async function checkImages({ directory: scratch }: ScenarioContext): Promise<void> {
  if (reportMissing(['umoci', 'crane', 'unshare', 'chroot'])) return;
  const runNode = unpackImage(scratch, 'potoroo');
  await step('the image runs a node with its embedded database', async () => {
    assert.match(runNode(['localnet', '--dir', '/tmp/net', '--validators', '1', '--blocks', '3']), /height/);
  });

  await step("it runs a validator on a pod's volumes, also after the kubelet has applied fsGroup", async () => {
    const key = newDevnetKey();
    const validators = [{ ...key, serviceUrl: 'alice.default.svc:42069' }];
    const config = {
      p2p: { listen: ['/ip4/127.0.0.1/tcp/0'] },
      rpc: { port: 0 },
      telemetry: { port: 0 },
      signer: { password_file: '/etc/potoroo/password' },
    };
    const inputs = projectFiles(scratch, {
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
      // This founder's pod starts after the genesis time.
      if (height === 2) runNode(['signer', 'accept', '--sole-signer', '--unsigned-from=1'], volumes);
      assert.match(runNode(['start', `--halt-height=${height}`], volumes), /HALT_HEIGHT_REACHED/);
      execFileSync('chgrp', ['-R', '1000', home]);
      execFileSync('chmod', ['-R', 'g+rwX', home]);
      execFileSync('find', [home, '-type', 'd', '-exec', 'chmod', 'g+s', '{}', '+']);
    }
  });

  await step("the operator's image runs", async () => {
    assert.match(unpackImage(scratch, 'potoroo-operator')(['--help']), /PotorooNetwork/);
  });
}

/** Returns true, and prints why, if the user is not root or lacks one of these programs. */
function reportMissing(programs: readonly string[]): boolean {
  const missing = process.getuid?.() === 0 ? programs.filter((one) => findProgram(one) === undefined) : ['root'];
  // The runner recognizes a skipped test by this format, which is that of the spec reporter.
  if (missing.length > 0) console.log(`﹣ this part is skipped # needs ${missing.join(', ')}`);
  return missing.length > 0;
}

/** Runs an image's entry point. @param volumes directories of this machine, by their mount point */
type RunImage = (args: readonly string[], volumes?: Readonly<Record<string, string>>) => string;

/** Unpacks an image. It runs as its user, with a read-only root and no host files but /dev, /proc and its volumes. */
function unpackImage(scratch: string, repository: string): RunImage {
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
function projectFiles(scratch: string, files: Readonly<Record<string, string>>): string {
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

/** Root and other users run commands on a home of the user `daemon`, which every Linux system has. */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, linkSync, mkdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { before, describe, it } from 'node:test';
import { localnetLayout } from '#local-network/files.ts';
import { prepareNetwork } from '#local-network/setup/network.ts';
import { handOver } from '#runtime/io/files/hand-over.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { shareCheckout } from '#test/scenarios/kubernetes/harness/pod-user.ts';
import { type Outcome, outputOf, runProgram } from '#test/support/command.ts';
import { ROOT } from '#test/support/pages.ts';
import { findProgram } from '#test/support/programs.ts';

const OWNER = 1;
const OTHER_USER = 2;
const canRun =
  process.platform === 'linux' &&
  process.getuid?.() === 0 &&
  findProgram('sudo') !== undefined &&
  spawnSync(process.execPath, ['--version'], { cwd: '/', uid: OWNER, gid: OWNER }).status === 0;

function openDirectory(): string {
  const directory = temporaryDirectory();
  chmodSync(directory, 0o755);
  return directory;
}

const filesOfRoot = (home: string): string => execFileSync('find', [home, '-user', 'root'], { encoding: 'utf8' });

describe('the home of a service', {
  skip: !canRun && 'needs root, sudo, and a Node.js that other users can run',
}, () => {
  let home: string;
  let bin: string;
  const potoroo = (args: readonly string[], options = {}): Promise<Outcome> =>
    runProgram([process.execPath, bin, ...args], { cwd: '/', ...options });
  const asUser = (uid: number, ...args: string[]) => potoroo([...args, '--home', home], { uid, gid: uid });

  /** Pastes the command that ends an error message, in a directory that only root can enter. */
  function paste({ code, stderr }: Outcome): Promise<string> {
    assert.equal(code, 1, stderr);
    assert.doesNotMatch(stderr, /remove|delete/i);
    const command = /: (sudo .*)\n$/.exec(stderr)?.[1] ?? assert.fail(stderr);
    return outputOf(['bash', '-c', command], { cwd: temporaryDirectory() });
  }

  before(async () => {
    bin = join(shareCheckout(ROOT, join(openDirectory(), 'checkout'), OWNER), 'bin', 'potoroo');
    const layout = localnetLayout(join(openDirectory(), "the node's"));
    home = (await prepareNetwork(layout, { validators: 1, relays: false })).nodes[0]!.home;
    chmodSync(layout.directory, 0o755);
    execFileSync('chown', ['-R', `${OWNER}:${OWNER}`, home]);
    chmodSync(home, 0o700);
  });

  it('stays usable for its owner after root has run its node', async () => {
    for (const args of [
      ['start', '--halt-height', '1'],
      ['db', 'check'],
    ]) {
      const { code, stderr } = await asUser(0, ...args);
      assert.deepEqual([code, filesOfRoot(home)], [0, ''], stderr);
    }
    const { code, stderr } = await asUser(OWNER, 'start', '--halt-height', '2');
    assert.equal(code, 0, stderr);
  });

  it('makes root a command that opens the database, however the home was named', async () => {
    const sql = `select 'it''s $HOME' as "a b"`;
    const relative = await potoroo(['db', 'query', sql, '--home', basename(home)], { cwd: dirname(home) });
    assert.match(relative.stderr, /^error EMBEDDED_PLACE: .*: sudo -u daemon /);
    assert.match(await paste(relative), /it's \$HOME/);
    const implied = await potoroo(['db', 'check'], { env: { ...process.env, POTOROO_HOME: home } });
    assert.match(await paste(implied), /^sound/);
    for (const args of [
      ['start'],
      ['rollback', '--blocks', '1', '--yes'],
      ['genesis', 'relaunch', join(home, 'genesis.json')],
    ]) {
      assert.match((await asUser(0, ...args)).stderr, /: sudo -u daemon .*\n$/);
    }
    assert.equal(filesOfRoot(home), '');
  });

  it('gets the files that root creates, except those outside it', async () => {
    const record = join(temporaryDirectory(), 'record.json');
    const commands = [
      ['signer', 'export', '--out', record],
      ['signer', 'import', record, '--yes'],
      ['keys', 'create', '--name', 'second', '--unencrypted'],
    ];
    rmSync(join(home, 'run'), { recursive: true });
    for (const args of commands) {
      const { code, stderr } = await asUser(0, ...args);
      assert.deepEqual([code, filesOfRoot(home)], [0, ''], stderr);
    }
    assert.equal(statSync(record).uid, 0);
  });

  it('names its owner to a user who cannot enter it', async () => {
    for (const args of [
      ['db', 'check'],
      ['signer', 'status'],
      ['keys', 'list'],
      ['config', 'show'],
    ]) {
      assert.notEqual(await paste(await asUser(OTHER_USER, ...args)), '');
    }
    const keys = await potoroo(['keys', 'list', '--keys-dir', join(home, 'keys')], {
      uid: OTHER_USER,
      gid: OTHER_USER,
    });
    assert.match(await paste(keys), /validator/);
    assert.match((await asUser(OTHER_USER, 'byron', 'start')).stderr, /: sudo -u daemon .* byron start/);
  });

  it('tells its owner how to take over what root left with an earlier release', async () => {
    execFileSync('chown', ['-R', '65534', join(home, 'database', 'server')]);
    await paste(await asUser(OWNER, 'db', 'check'));
    writeFileSync(join(home, 'run', 'node.lock'), '', { mode: 0o600 });
    await paste(await asUser(OWNER, 'db', 'check'));
    assert.match((await asUser(OWNER, 'db', 'check')).stdout, /^sound/);
  });

  it('is not given older files of root, or files that a link leads to', () => {
    const [inside, outside] = [join(home, 'links'), temporaryDirectory()];
    mkdirSync(inside);
    for (const name of ['soft', 'hard']) writeFileSync(join(outside, name), '');
    symlinkSync(outside, join(inside, 'directory'));
    symlinkSync(join(outside, 'soft'), join(inside, 'soft'));
    linkSync(join(outside, 'hard'), join(inside, 'hard'));
    const owners = () =>
      [inside, outside, join(outside, 'soft'), join(outside, 'hard')].map((one) => statSync(one).uid);
    handOver(home, Date.now() + 60_000);
    assert.deepEqual(owners(), [0, 0, 0, 0]);
    handOver(home, 0);
    assert.deepEqual(owners(), [OWNER, 0, 0, 0]);
  });
});

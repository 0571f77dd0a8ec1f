// @own-process: it replaces functions of Node's modules.
import assert from 'node:assert/strict';
import fs, { copyFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { UNSIGNED_STATE } from '#actors/pocket/signer/core/rules.ts';
import { RecordFile } from '#actors/pocket/signer/io/record-file.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { runCommandWith } from '#cli/testing/in-process.ts';
import { homeLayout } from '#config/home-layout.ts';
import { checkLaunch, findLaunchProblem } from '#config/launch-check.ts';
import { loadConfig } from '#config/load.ts';
import { localnetLayout } from '#local-network/files.ts';
import { prepareNetwork } from '#local-network/setup/network.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { setConfig } from '#test/support/edit-config.ts';
import { archiveOf } from './files.ts';

const REMOTE = {
  signer: { remote: '/ip4/127.0.0.1/tcp/1/p2p/12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA' },
};

const readJson = (file: string) => JSON.parse(readFileSync(file, 'utf8'));

/** A home that has signed height 9 of first.json. second.json has a new ID, and corrected.json the old one. */
async function launchedHome(settings: object = {}) {
  const cwd = temporaryDirectory();
  const { nodes, network_id } = await prepareNetwork(localnetLayout(join(cwd, 'network')), { validators: 1 });
  const layout = homeLayout(nodes[0]!.home);
  setConfig(layout, settings);
  copyFileSync(layout.genesis, join(cwd, 'first.json'));
  const edits = { 'second.json': { chain_id: '../example-2' }, 'corrected.json': { tx_window_blocks: 50 } };
  for (const [name, edit] of Object.entries(edits))
    writeFileSync(join(cwd, name), JSON.stringify({ ...readJson(layout.genesis), ...edit }));
  const record = join(layout.signer, 'record');
  const sign = async (networkId: string, height: bigint): Promise<void> => {
    await (await checkLaunch(layout, loadConfig(layout.home))).remember();
    const { file } = RecordFile.open(record, { address: fromHex(nodes[0]!.address), networkId });
    file.write({ state: { ...UNSIGNED_STATE, height } });
    file.close();
    mkdirSync(dirname(layout.mempoolJournal), { recursive: true });
    writeFileSync(layout.mempoolJournal, networkId);
  };
  await sign(network_id, 9n);
  const run = (line: string) => runCommandWith({ cwd }, [...line.split(' '), '--home', layout.home]);
  return {
    layout,
    networkId: network_id,
    run,
    sign,
    replaceByHand: (name: string) => copyFileSync(join(cwd, name), layout.genesis),
    async relaunch(name: string): Promise<void> {
      const { code, stderr } = await run(`genesis relaunch ${name}`);
      assert.equal(code, 0, stderr);
    },
    signedHeight(): bigint | undefined {
      const found = RecordFile.inspect(record);
      assert.ok(!found?.copied);
      return found?.stored.state.height;
    },
  };
}

test('a second launch changes only what belongs to the chain, and a return restores it', async () => {
  const { layout, relaunch, signedHeight } = await launchedHome({
    halt_height: 70,
    database: { url: 'postgres://127.0.0.1:1/a' },
  });
  const before = loadConfig(layout.home);
  await relaunch('second.json');
  const after = loadConfig(layout.home);
  assert.notEqual(after.database.schema, before.database.schema);
  assert.deepEqual(
    [after.halt_height, signedHeight(), existsSync(layout.mempoolJournal)],
    [undefined, undefined, false],
  );
  assert.deepEqual({ ...after, halt_height: 70, database: before.database }, before);
  await relaunch('second.json');
  assert.deepEqual(loadConfig(layout.home), after);
  await relaunch('first.json');
  assert.deepEqual([loadConfig(layout.home), signedHeight(), existsSync(layout.mempoolJournal)], [before, 9n, true]);
});

test('an ID keeps its genesis file and its safety record, even when its data is deleted', async () => {
  const { layout, run, relaunch, replaceByHand, signedHeight } = await launchedHome();
  assert.match((await run('genesis relaunch corrected.json')).stderr, /RELAUNCH_REFUSED.*Change chain_id/);
  await relaunch('second.json');
  rmSync(layout.launches, { recursive: true });
  assert.match((await run('genesis relaunch corrected.json')).stderr, /RELAUNCH_REFUSED/);
  replaceByHand('first.json');
  assert.match((await run('config check')).stderr, /RELAUNCH_NEEDED/);
  await relaunch('first.json');
  assert.equal(signedHeight(), 9n);
});

test('a wiped home remembers that its launch has run, and one that never ran can be corrected', async () => {
  const { layout, run, relaunch } = await launchedHome();
  for (const path of [layout.signer, dirname(layout.mempoolJournal)]) rmSync(path, { recursive: true });
  await relaunch('first.json');
  assert.match((await run('genesis relaunch corrected.json')).stderr, /RELAUNCH_REFUSED.*Change chain_id/);
  rmSync(layout.launchHistory);
  for (const name of ['corrected.json', 'first.json']) await relaunch(name);
});

test('there is no return without the safety record of that launch', async () => {
  const { layout, run, relaunch } = await launchedHome();
  await relaunch('second.json');
  rmSync(layout.signer, { recursive: true });
  assert.match((await run('genesis relaunch first.json')).stderr, /RELAUNCH_REFUSED: the key could sign twice/);
});

test("a record that stayed behind must not replace the remote signer's", async () => {
  const { layout, run, relaunch } = await launchedHome();
  setConfig(layout, REMOTE);
  await relaunch('second.json');
  assert.match((await run('genesis relaunch first.json')).stderr, /RELAUNCH_REFUSED.*Never overwrite.*is newer/);
});

test('a genesis file that was replaced by hand is named as the cause', async () => {
  const { layout, networkId, run, replaceByHand, signedHeight } = await launchedHome();
  const causes = { 'corrected.json': /needs a new chain_id/, 'second.json': /SIGNER_RECORD_FOREIGN.*genesis relaunch/ };
  for (const [name, cause] of Object.entries(causes)) {
    replaceByHand(name);
    for (const command of ['config check', 'signer status']) assert.match((await run(command)).stderr, cause);
    assert.match((await run('status')).stdout, cause);
  }
  assert.match((await run(`genesis relaunch ${layout.genesis}`)).stderr, /warning: .*by hand.*p2p\.peers/);
  assert.ok(!existsSync(archiveOf(layout, networkId).genesis));
  assert.deepEqual([(await run('config check')).code, signedHeight()], [0, undefined]);
});

test('a home that cannot tell whose data it has says so, and moves once its old file is back', async () => {
  const { layout, run, relaunch, replaceByHand } = await launchedHome(REMOTE);
  rmSync(layout.launchHistory);
  replaceByHand('second.json');
  assert.match((await run('genesis relaunch second.json')).stderr, /warning: nothing was moved/);
  replaceByHand('first.json');
  await relaunch('second.json');
  assert.ok(!existsSync(layout.mempoolJournal));
});

test('the warning ends once the key signs on the replaced file', async () => {
  const { layout, networkId, sign, replaceByHand } = await launchedHome();
  replaceByHand('corrected.json');
  await sign(networkId, 9n);
  assert.notEqual(await findLaunchProblem(layout), null);
  await sign(networkId, 10n);
  assert.equal(await findLaunchProblem(layout), null);
});

test('with a remote signer, the warning ends once the node has started', async () => {
  const { networkId, run, sign, replaceByHand } = await launchedHome(REMOTE);
  replaceByHand('corrected.json');
  assert.match((await run('status')).stdout, /another genesis file/);
  await sign(networkId, 9n);
  assert.doesNotMatch((await run('status')).stdout, /genesis/);
});

test('after an interruption at any rename, nothing starts with the wrong record, and a repeat completes the move', async (t) => {
  const { layout, networkId, run, sign, relaunch, signedHeight } = await launchedHome({ halt_height: 70 });
  await relaunch('second.json');
  await sign('../example-2', 3n);
  const stateOf = () => [
    readJson(layout.genesis).chain_id,
    readFileSync(layout.mempoolJournal, 'utf8'),
    signedHeight(),
    loadConfig(layout.home).halt_height,
  ];
  const second = stateOf();
  const { renameSync } = fs;
  for (let allowed = 0; ; allowed++) {
    let left = allowed;
    const rename = t.mock.method(fs, 'renameSync', (from: string, to: string) => {
      if (!to.includes('.lock') && left-- === 0) throw new Error('interrupted');
      renameSync(from, to);
    });
    syncBuiltinESMExports();
    await run('genesis relaunch first.json');
    rename.mock.restore();
    syncBuiltinESMExports();
    if (left >= 0) return assert.ok(allowed >= 10);
    if (!(await findLaunchProblem(layout))?.startsWith('RELAUNCH_NEEDED')) assert.deepEqual(stateOf(), second);
    await relaunch('first.json');
    assert.deepEqual(stateOf(), [networkId, networkId, 9n, 70]);
    await relaunch('second.json');
    assert.deepEqual(stateOf(), second);
  }
});

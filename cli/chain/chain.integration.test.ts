import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { damageBalance } from '#actors/pocket/persistence/testing/damage.ts';
import {
  address,
  advance,
  connect,
  seedOf,
  silent,
  startActor,
  testGenesis,
  testServer,
  VALIDATOR,
} from '#actors/pocket/persistence/testing/harness.ts';
import { createHome } from '#config/home.ts';
import { homeLayout } from '#config/home-layout.ts';
import { encodeKeyFile } from '#keys/key-format.ts';
import { startEmbedded } from '#runtime/io/postgres/embedded/embedded.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { potoroo, potorooJson } from '#test/support/command.ts';
import { lockHome } from '../process/lock.ts';
import { runCommand } from '../testing/in-process.ts';

const GENESIS = testGenesis({ window: 6 });
const BLOCKS = 6;

async function runJson(...parameters: string[]) {
  const { code, stdout, stderr } = await runCommand(...parameters, '--json');
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout);
}

/** One home has the embedded server, one a schema in a server of its operator. */
test('the chain of a stopped node', async (t) => {
  const directory = temporaryDirectory();
  const [own, other] = [join(directory, 'own'), join(directory, 'other')];
  const carried = join(directory, 'carried');
  const [intact, backup] = [join(directory, 'intact'), join(directory, 'backup')];

  const refused = async (pattern: RegExp, ...parameters: string[]) => {
    const { code, stderr } = await runCommand(...parameters);
    assert.equal(code, 1);
    assert.match(stderr, pattern);
  };

  const server = await testServer();
  t.after(() => server.stop());
  const validatorKey = await encodeKeyFile(seedOf(VALIDATOR), { unencrypted: true });
  createHome(own, { config: {}, genesis: GENESIS, validatorKey });
  createHome(other, { config: { database: { url: server.url, schema: 'other' } }, genesis: GENESIS });

  await t.test('is missing before the first start, and inspecting it does not create it', async () => {
    for (const home of [own, other])
      await refused(/^error CHAIN_MISSING: .* has no chain yet/m, 'db', 'check', '--home', home);
  });

  await t.test('can be checked and copied while its node runs, but not rolled back', async () => {
    const release = await lockHome(homeLayout(own));
    const embedded = await startEmbedded({ home: own, log: silent });
    try {
      const actor = await startActor(embedded.url, { genesis: GENESIS });
      for (let height = 1; height <= BLOCKS; height++) {
        await advance(actor, {
          payments: [{ to: address(2), balance: BigInt(height), validUntil: BigInt(height + 2) }],
        });
      }
      await actor.stop();
      assert.match((await potoroo('db', 'check', '--home', own)).stdout, /^sound: heights 0 to 6, 6 transactions$/m);
      const { height } = await potorooJson('snapshot', 'create', '--home', own, '--out', carried);
      assert.equal(height, BLOCKS - 1);
      await runJson('snapshot', 'create', '--home', own, '--out', intact);
      await runJson('db', 'backup', '--home', own, '--out', backup);
      const inUse = await potoroo('rollback', '--home', own, '--blocks', '1');
      assert.equal(inUse.code, 1);
      assert.match(inUse.stderr, /^error HOME_IN_USE/m);
    } finally {
      await embedded.stop();
      release();
    }
  });

  await t.test('is rolled back by whole blocks', async () => {
    await refused(/^error ROLLBACK_SOLE_VALIDATOR/m, 'rollback', '--home', own, '--blocks', '2');
    const { height, removed_blocks, journaled } = await runJson('rollback', '--home', own, '--blocks', '2', '--yes');
    assert.deepEqual({ height, removed_blocks, journaled }, { height: 4, removed_blocks: 2, journaled: 2 });
    const { sound, sound_to } = await runJson('db', 'check', '--home', own);
    assert.deepEqual({ sound, sound_to }, { sound: true, sound_to: 4 });
    await refused(/^error ROLLBACK_BEYOND_GENESIS: .*at most 4/m, 'rollback', '--home', own, '--blocks', '5', '--yes');
  });

  await t.test('is restored on another machine from a copy, if the copy is intact and committed', async () => {
    const genesis = homeLayout(own).genesis;
    const { verified, height, block_hash } = await runJson('snapshot', 'verify', carried, '--genesis', genesis);
    assert.deepEqual({ verified, height }, { verified: true, height: 5 });
    const restore = ['snapshot', 'restore', carried, '--home', other];
    await refused(/^error LIGHT_HASH_FOREIGN/m, ...restore, '--trusted-hash', '0'.repeat(64));
    const restored = await runJson(...restore);
    assert.equal(restored.block_hash, block_hash);
    assert.match((await runCommand('db', 'check', '--home', other)).stdout, /^sound: heights 5 to 5/m);
    await refused(/^error ROLLBACK_BEFORE_STATE: .*height 5/m, 'rollback', '--home', other, '--blocks', '1');

    appendFileSync(join(carried, 'chunk-00000'), 'x');
    await refused(/^error SNAPSHOT_INCOMPLETE: .*chunk-00000/m, 'snapshot', 'verify', carried, '--genesis', genesis);
    mkdirSync(join(directory, 'empty'));
    await refused(/^error SNAPSHOT_MISSING/m, 'snapshot', 'verify', join(directory, 'empty'), '--genesis', genesis);
  });

  await t.test('loses no block without a confirmation', async () => {
    const unconfirmed = async (pattern: RegExp, ...parameters: string[]): Promise<void> => {
      const { code, stderr } = await runCommand(...parameters, '--home', spare, '--json');
      assert.equal(code, 2);
      assert.match(stderr, pattern);
    };
    const spare = join(directory, 'spare');
    const spareKey = await encodeKeyFile(new Uint8Array(32).fill(77), { unencrypted: true });
    const config = { database: { url: server.url, schema: 'spare' } };
    createHome(spare, { config, genesis: GENESIS, validatorKey: spareKey });
    await runJson('db', 'restore', backup, '--home', spare);
    assert.equal((await runJson('signer', 'status', '--home', spare)).verdict, 'incomplete', 'it may be staked by now');
    await unconfirmed(/Delete blocks 3 to 6 of .*spare\?.*--yes/, 'rollback', '--blocks', '4');
    assert.equal((await runJson('rollback', '--home', spare, '--blocks', '4', '--yes')).height, 2);
    await unconfirmed(/Delete blocks 1 to 2 of .*spare\?.*--yes/, 'snapshot', 'restore', intact);
    assert.match((await runCommand('db', 'check', '--home', spare)).stdout, /^sound: heights 0 to 2/m);
    assert.equal((await runJson('snapshot', 'restore', intact, '--home', spare, '--yes')).height, 5);
  });

  await t.test('is reported with a suggested fix when it is corrupt', async () => {
    const embedded = await startEmbedded({ home: own, log: silent });
    const sql = connect(embedded.url);
    await damageBalance(sql, 3);
    await sql.end();
    await embedded.stop();
    const { code, stdout } = await runCommand('db', 'check', '--home', own);
    assert.equal(code, 1);
    assert.match(stdout, /state +height 3: the rows do not match the state hash in the header \(account\)/);
    assert.match(stdout, /The chain is intact up to height 2\..*\n.* rollback --home .*own --blocks 2$/m);
  });
});

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { getHealth } from '#api/routes/node.ts';
import { homeLayout } from '#config/home-layout.ts';
import { AdminClient } from '#nodes/admin.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { latestHeight } from '#sdk/node/block-hashes.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { potorooJson } from '#test/support/command.ts';
import { editConfig } from '#test/support/edit-config.ts';
import { WITH_OUTAGES } from '#test/support/networks/chain-driver.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import { POSTGRES_PROGRAMS, ReplicationRecipe } from '#test/support/replication-recipe.ts';
import { documentedQueries } from '#test/support/sql-page.ts';
import { step } from '#test/support/step.ts';

const LOAD = { transfers: 10 };
const BACKUPS_PAGE = 'docs/reference/storage.md';
const skip = POSTGRES_PROGRAMS === undefined && 'PostgreSQL is not installed: it is in the Debian package postgresql';

/** A client that polls the height and at once reads that block, as wallets do. */
function followChain(client: NodeClient) {
  const [hashes, faults] = [new Map<number, string>(), [] as string[]];
  let [isStopped, top] = [false, 0];
  const poll = async (): Promise<void> => {
    const height = await latestHeight(client);
    if (height < top) faults.push(`height ${height} after ${top}`);
    if (hashes.has(height)) return;
    top = height;
    hashes.set(height, (await client.block({ height: height || undefined })).blockHash);
  };
  const running = (async () => {
    for (; !isStopped; await sleep(20)) {
      await poll().catch((error: unknown) => {
        const { code, data } = toErrorRecord(error);
        if (data.status !== 503 && data.status !== 504 && code !== 'NODE_TIMEOUT') faults.push(code);
      });
    }
  })();
  const stop = (): Promise<void> => {
    isStopped = true;
    return running;
  };
  return { hashes, faults, stop };
}

/** With two validators no block is decided without the first one, which uses the servers of the manual's recipe. */
test('a node with a primary and a standby', { skip }, async (t) => {
  const servers = await ReplicationRecipe.create();
  let network: TestNetwork;
  t.after(async () => {
    await network?.stop();
    await servers.stop();
  });
  await servers.run('Create the primary');
  await servers.addStandby();
  // The node's sessions must override this.
  await servers.query('primary', 'alter role potoroo set synchronous_commit = off');
  network = await TestNetwork.start(temporaryDirectory(), {
    validators: 2,
    genesis: WITH_OUTAGES,
    // Its persistence actor must crash when the database has diverged.
    mode: (number) => (number === 1 ? 'product' : 'shared'),
    config: (number) => (number === 1 ? { database: servers.config } : {}),
  });
  const { home } = network.node(1);

  // The height of node 1 falls when its database loses blocks.
  const advance = async (blocks: number) => network.reaches(await network.advance(blocks, { via: 2 }));
  const lastDeath = async () =>
    (await new AdminClient(home).status()).find(({ name }) => name === 'persistence')?.lastDeath?.code;
  const db = (...parameters: string[]) => potorooJson('db', ...parameters, '--home', home);

  await step(
    'loses nothing when the primary is killed under load and its synchronous standby is promoted',
    async () => {
      const client = network.client(1);
      const follower = followChain(client);
      t.after(follower.stop);
      await network.until(
        'the standby serves',
        async () => (await client.call(getHealth)).standbys?.[0]?.state === 'serving',
      );
      await network.advance(3, LOAD);
      await network.driver.submit(client, LOAD.transfers);
      servers.killPrimary();
      const reported = [...follower.hashes];
      const acceptedBefore = network.driver.accepted.length;
      await network.advanceDuring(servers.run('Fail over'), LOAD);
      await network.advance(3, LOAD);
      await network.assertAgreement();
      await follower.stop();

      assert.deepEqual(follower.faults, []);
      assert.ok(reported.length > 0 && acceptedBefore > 0 && network.driver.accepted.length > acceptedBefore);
      const stored = (await servers.query('standby', 'select height, hash from potoroo.v_blocks')).split('\n');
      for (const block of reported) assert.ok(stored.includes(block.join('|')), `block ${block[0]}`);
      assert.equal(await lastDeath(), undefined, 'no block had to be fetched from the other validator');
      const { sound, transactions } = await db('check');
      assert.deepEqual([sound, transactions], [true, network.driver.accepted.length]);
    },
  );

  await step('gives a reader a password, with which the documented queries run on a new standby', async () => {
    await servers.discardPrimary();
    await servers.addStandby();
    const { url, password_file } = await db('reader');
    const password = readFileSync(password_file, 'utf8').trim().split(':').at(-1)!;
    assert.deepEqual([statSync(password_file).mode & 0o777, url.includes(password)], [0o600, false]);
    // The configuration still reads from the promoted server.
    const standbyUrl = url.replace(/@.*?\//, /@.*?\//.exec(servers.config.read_url)![0]);
    const hash = network.driver.accepted[0]!;
    const queries = documentedQueries({ address: '00', servicer: '00', hash, height: 1, time: 'now' });
    const psql = (input: string): string =>
      execFileSync(join(POSTGRES_PROGRAMS!, 'psql'), ['-XAtw', '-v', 'ON_ERROR_STOP=1', standbyUrl], {
        input,
        encoding: 'utf8',
        stdio: 'pipe',
      });
    await network.until('the role is replicated', () => psql('select pg_is_in_recovery()') === 't\n');
    assert.match(psql([...queries.values()].join('\n')), /\|utility\.MessageSend\|0\|$/m);

    const [chosen, before] = [join(home, 'chosen'), readFileSync(password_file)];
    writeFileSync(chosen, "a long: pass\\word'\r\n", { mode: 0o600 });
    await db('reader', '--password-file', chosen, '--statement-timeout', '7');
    await network.until('the new password works', () => psql('show statement_timeout') === '7s\n');
    writeFileSync(password_file, before);
    assert.throws(() => psql('select'), /password authentication failed/);
  });

  await step('reloads after a failover to a lagging standby, syncs the missing blocks and votes again', async () => {
    await servers.query('primary', 'alter system reset synchronous_standby_names', 'select pg_reload_conf()');
    await servers.query('standby', "alter system set primary_conninfo = ''", 'select pg_reload_conf()');
    await network.until(
      'replication stops',
      async () => (await servers.query('primary', 'select pid from pg_stat_replication')) === '',
    );
    await advance(3);
    servers.killPrimary();
    await servers.run('Fail over');
    await servers.discardPrimary();
    await advance(3);
    await network.assertAgreement();
    assert.equal(await lastDeath(), 'DATABASE_DIVERGED');
    const summary = `select count(*) = max(height) + 1,
      (select count(*) from potoroo.v_transactions where message_type like '%Double%') from potoroo.block`;
    assert.equal(await servers.query('primary', summary), 't|0');
  });

  await step(
    'catches up after a restore with pg_restore, and moves to the embedded server through a backup',
    async () => {
      await servers.run('With pg_dump', BACKUPS_PAGE);
      await advance(2);
      await network.control('stop', 1);
      await servers.query('primary', 'drop schema potoroo, potoroo_reader cascade');
      await servers.run('With pg_restore', BACKUPS_PAGE);
      assert.equal((await db('check')).sound, true);
      await network.control('start', 1);
      await advance(2);
      await network.assertAgreement();

      await network.control('stop', 1);
      const { height } = await db('backup', '--out', join(home, 'backup'));
      editConfig(homeLayout(home), (config) => ({ ...config, database: {} }));
      await db('restore', join(home, 'backup'));
      const { sound, transactions, height: checked } = await db('check');
      assert.deepEqual([sound, transactions, checked], [true, network.driver.accepted.length, height]);
    },
  );
});

import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, it } from 'node:test';
import { keptText } from '../../../../../runtime/testing/kept-text.ts';
import { until } from '../../../../../test/support/command.ts';
import { withDatabase } from '../../testing/earlier-rows.ts';
import { address, advance, silent, startActor, type TestActor, testGenesis } from '../../testing/harness.ts';
import { suiteServer } from '../../testing/suite.ts';
import { createBackup } from './create-backup.ts';
import { MANIFEST_FILE, type OnBytes, readManifest, tablePath } from './manifest.ts';
import { restoreBackup } from './restore-backup.ts';

const server = await suiteServer();
const sql = server.connect();
const first = join(server.home, 'first');

describe('backups', () => {
  let actor: TestActor;

  const backUp = (directory: string, onBytes: OnBytes = () => undefined, schema = 'potoroo') =>
    withDatabase(server.url, schema, (database) => createBackup(database, directory, { networkId: 'test', onBytes }));
  const restore = (directory: string, schema: string, genesis = testGenesis()) =>
    withDatabase(server.url, schema, async (database) => {
      const options = { directory, manifest: readManifest(directory), schema, genesis: keptText(genesis) };
      return restoreBackup(database, { ...options, log: silent, onBytes: () => undefined });
    });
  const pay = async (to: TestActor) => {
    const { height } = await to.ask.tip({});
    return advance(to, { payments: [{ to: address(2), balance: height + 1n, validUntil: height + 3n }] });
  };

  before(async () => {
    actor = await server.startActor();
    for (let block = 0; block < 5; block++) await pay(actor);
    // Larger than the buffers between the server and the file.
    await sql`insert into journal (hash, bytes)
      select sha256(n::text::bytea), repeat(md5(n::text), 2000)::bytea from generate_series(1, 100) n`;
    await backUp(first);
  });

  it("restore every row of the node's tables, and name the operator's that they leave out", async () => {
    const tables =
      await sql`select tablename from pg_tables where schemaname = 'potoroo' and tablename not in ('migration', 'definitions')`;
    await sql.unsafe('create table mine (id int); create table "My notes" ("a,b" int)');
    await actor.stop();
    const directory = join(server.home, 'tables');
    await backUp(directory);
    assert.deepEqual(await restore(directory, 'equal'), ['mine']);
    for (const { tablename } of tables) {
      const rows = (schema: string) => sql`select md5(t::text) from ${sql(schema)}.${sql(tablename)} t order by 1`;
      assert.deepEqual([...(await rows('equal'))], [...(await rows('potoroo'))], tablename);
    }
    actor = await server.startActor();
  });

  it('are complete after the connection was lost halfway', async () => {
    const directory = join(server.home, 'interrupted');
    let ending: Promise<unknown[]> | undefined;
    await backUp(directory, (table) => {
      if (table !== 'journal') return;
      ending ??=
        sql`select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'potoroo backup'`.execute();
    });
    assert.equal((await ending)?.length, 1);
    await restore(directory, 'interrupted');
    assert.deepEqual((await server.check('interrupted')).faults, []);
  });

  it('show one height while blocks are committed, and restore to a chain that goes on', async () => {
    let isDone = false;
    const directory = join(server.home, 'busy');
    const writing = backUp(directory).finally(() => {
      isDone = true;
    });
    while (!isDone) await pay(actor);
    const { height } = await writing;
    await restore(directory, 'busy');
    const restored = await startActor(server.url, { schema: 'busy' });
    await pay(restored).finally(() => restored.stop());
    await sql`insert into busy.journal (hash, bytes) values (sha256('new'), 'new')`;
    const report = await server.check('busy');
    assert.deepEqual([report.faults, report.height], [[], BigInt(height + 1)]);
    assert.equal((await sql`select from pg_trigger where tgenabled <> 'O'`).length, 0);
  });

  it('restore the rows of database.sql_rows, which the views then read again', async () => {
    const useRows = async (schema: string): Promise<void> => {
      const node = await startActor(server.url, { schema, sqlRows: true });
      const isReady = async () => (await sql`select from ${sql(schema)}.v_sql_rows where state = 'ready'`).length > 0;
      await until('the rows are ready', isReady).finally(() => node.stop());
    };
    const directory = join(server.home, 'rows');
    await restore(first, 'filled');
    await useRows('filled');
    await backUp(directory, undefined, 'filled');
    await restore(directory, 'refilled');
    await useRows('refilled');
    const plan = await sql`explain select hash from refilled.v_transactions`;
    assert.match(JSON.stringify(plan), /tx_row/);
    assert.deepEqual((await server.check('refilled')).faults, []);
  });

  it('never replace a chain or a directory', async () => {
    await assert.rejects(restore(first, 'potoroo'), { code: 'DATABASE_NOT_EMPTY' });
    await assert.rejects(backUp(first), { code: 'FILE_UNUSABLE', message: /exists/ });
    assert.equal(readManifest(first).height, 5);
  });

  it('leave no directory if their disk fills up', async () => {
    const directory = join(server.home, 'full');
    const failing = backUp(directory, (table) => {
      if (table === 'journal') throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
    });
    await assert.rejects(failing, { code: 'FILE_UNUSABLE', message: /no space left/ });
    assert.equal(existsSync(directory), false);
  });

  it('are refused if damaged, unfinished, newer or of another chain, and leave the schema empty', async () => {
    const copy = join(server.home, 'damaged');
    const flip = (table: string, offset: number) => () => {
      const bytes = readFileSync(tablePath(copy, table));
      bytes[offset]! ^= 0x55;
      writeFileSync(tablePath(copy, table), bytes);
    };
    const edit = (from: string | RegExp, to: string) => () => {
      const file = join(copy, MANIFEST_FILE);
      writeFileSync(file, readFileSync(file, 'utf8').replace(from, to));
    };
    const damages: [string, () => void][] = [
      ['BACKUP_INVALID', flip('journal', 20)],
      ['BACKUP_INVALID', flip('journal', 3_000_000)],
      ['BACKUP_INVALID', flip('block', 0)],
      ['BACKUP_INVALID', () => truncateSync(tablePath(copy, 'block'), 100)],
      ['BACKUP_INVALID', () => rmSync(join(copy, MANIFEST_FILE))],
      ['BACKUP_INVALID', edit('"name": "block"', '"name": "../block"')],
      ['BACKUP_INVALID', edit('"commit_qc",', '')],
      ['DATABASE_SCHEMA_NEWER', edit(/"version": \d+(?![\s\S]*"version":)/, '"version": 999')],
    ];
    for (const [code, damage] of damages) {
      rmSync(copy, { recursive: true, force: true });
      cpSync(first, copy, { recursive: true });
      damage();
      await assert.rejects(restore(copy, 'empty'), { code });
    }
    await assert.rejects(restore(first, 'empty', testGenesis({ accounts: 4 })), { code: 'GENESIS_MISMATCH' });
    assert.equal((await sql`select from pg_namespace where nspname = 'empty'`).length, 0);
  });
});

import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, it } from 'node:test';
import { keptText } from '#runtime/io/files/testing/kept-text.ts';
import { migrateSchema, withDatabase } from '../../testing/earlier-rows.ts';
import { pay } from '../../testing/fixtures.ts';
import { advance, silent, startActor, testGenesis } from '../../testing/harness.ts';
import { queryValue } from '../../testing/replica.ts';
import { suiteServer } from '../../testing/suite.ts';
import { createBackup } from '../backup/create-backup.ts';
import { directorySource, directoryTarget } from '../backup/directory.ts';
import { restoreBackup } from '../backup/restore-backup.ts';
import { grantReader, removeReader } from '../reader/reader-role.ts';

const SCHEMA_OF_0_6 = 27;

const server = await suiteServer();
const sql = server.connect();
const urlOf = (username: string): string => Object.assign(new URL(server.url), { username }).href;
const onBytes = () => undefined;
const backUp = (login: string, path: string) =>
  withDatabase(urlOf(login), 'potoroo', async (database) =>
    createBackup(database, await directoryTarget(path), { networkId: 'test', onBytes }),
  );

describe('a schema that one login has created and another has upgraded', () => {
  before(async () => {
    await sql.unsafe(`create role app login; create role app_next login in role app;
      grant create on database ${new URL(server.url).pathname.slice(1)} to app; grant create on schema public to app`);
    await migrateSchema(urlOf('app'), 'potoroo', SCHEMA_OF_0_6);
    const actor = await startActor(urlOf('app_next'));
    await advance(actor, { payments: [pay(7, 5n)] }).finally(() => actor.stop());
  });

  it('is backed up whole, without the tables of other roles', async () => {
    await queryValue(urlOf('app'), 'create table mine (id int)');
    await sql`create table theirs (id int)`;
    const path = join(server.home, 'whole');
    await backUp('app_next', path);
    const options = { source: directorySource(path), genesis: keptText(testGenesis()), log: silent, onBytes };
    const { skipped } = await restoreBackup(server.open('copy'), { ...options, schema: 'copy' });
    const { faults, height } = await server.check('copy');
    assert.deepEqual([skipped, faults, height], [['mine'], [], 1n]);
  });

  it('is not backed up by a login that cannot read all of it', async () => {
    const path = join(server.home, 'partial');
    await sql.unsafe('create role archiver login; grant usage on schema potoroo to archiver');
    for (const [restriction, message] of [
      ['revoke select on index_tail from archiver', /index_tail/],
      ['revoke select on journal_id_seq from archiver', /journal_id_seq/],
      ['alter table flag enable row level security', /flag/],
    ] as const) {
      await sql.unsafe(`grant select on all tables in schema potoroo to archiver;
        grant select on all sequences in schema potoroo to archiver; ${restriction}`);
      await assert.rejects(backUp('archiver', path), { code: 'DATABASE_REFUSED', message });
      assert.equal(existsSync(path), false);
    }
  });

  it('has views that can be read, also if 0.7.0 has upgraded it', async () => {
    const views = await sql`select viewname from pg_views where schemaname = 'potoroo'`;
    const readAll = () =>
      queryValue(urlOf('app_next'), views.map(({ viewname }) => `select * from ${viewname}`).join(';'));
    await readAll();
    await sql`revoke select on payee_row from app`;
    await migrateSchema(urlOf('app_next'), 'potoroo');
    await readAll();
  });

  it('does not take the first login for a reader', async () => {
    for (const change of [grantReader, removeReader]) {
      const changing = withDatabase(urlOf('app_next'), 'potoroo', (database) =>
        database.longTransaction<unknown>((tx) => change(tx, { schema: 'potoroo', role: 'app' })),
      );
      await assert.rejects(changing, { code: 'DATABASE_READER_REFUSED', message: /node's own/ });
    }
  });

  it('is found if an earlier release has left it in schema public', async () => {
    await migrateSchema(urlOf('app'), 'public', 1);
    await queryValue(urlOf('app'), 'create schema unused');
    await assert.rejects(migrateSchema(urlOf('app_next'), 'unused'), { code: 'DATABASE_SCHEMA_MISPLACED' });
  });
});

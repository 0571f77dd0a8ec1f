import assert from 'node:assert/strict';
import { createServer } from 'node:net';
import { describe, it } from 'node:test';
import { pino } from 'pino';
import { systemClock } from '#runtime/clock.ts';
import { hasCode } from '#runtime/errors.ts';
import { listenOnFreePort } from '#runtime/testing/free-port.ts';
import { refusingPort } from '#runtime/testing/refusing-port.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { silent } from '../testing/harness.ts';
import { suiteServer } from '../testing/suite.ts';
import { Database } from './database.ts';
import { migrate } from './migrate.ts';
import { MIGRATIONS } from './migrations/index.ts';
import { lockSchema } from './schema-lock.ts';

const server = await suiteServer();

describe('database', () => {
  const open = (url: string, schema = 'potoroo', log = silent) =>
    new Database({ url, schema, poolSize: 2, clock: systemClock, log, onRetry: () => undefined });
  const soon = () => systemClock.monotonicMs() + 300;

  async function failing(url: string, code: string): Promise<Error> {
    const database = open(url);
    try {
      await database.run(soon(), (sql) => sql`select 1`);
    } catch (error) {
      assert.ok(hasCode(error, code), String(error));
      return error as Error;
    } finally {
      await database.close();
    }
    return assert.fail('it answered');
  }

  it('names the unreachable database without revealing its password', async () => {
    const port = await refusingPort();
    const error = await failing(`postgresql://me:secret@127.0.0.1:${port}/chain`, 'DATABASE_UNREACHABLE');
    assert.ok(error.message.includes(`me@127.0.0.1:${port}/chain`), error.message);
    assert.doesNotMatch(JSON.stringify([error.message, error]), /secret/);
    await failing(`postgresql://me@${encodeURIComponent(temporaryDirectory())}/chain`, 'DATABASE_UNREACHABLE');
  });

  it('reports a wrong login or database name', async () => {
    await failing(server.url.replace(/\/potoroo$/, '/absent'), 'DATABASE_REFUSED');
    await failing(server.url.replace('//potoroo@', '//nobody@'), 'DATABASE_REFUSED');
    const { message } = await failing(`${server.url}?schema=mine`, 'DATABASE_REFUSED');
    assert.match(message, /unrecognized configuration parameter "schema".*database\.url/);
  });

  it('distinguishes a full server and a non-PostgreSQL service from an outage', async (t) => {
    await server.connect()`create role limited login connection limit 0`;
    const full = await failing(server.url.replace('//potoroo@', '//limited@'), 'DATABASE_REFUSED');
    assert.match(full.message, /no free connection/);
    const web = createServer((socket) =>
      socket
        .on('error', () => undefined)
        .resume()
        .end('HTTP/1.1 400 Bad Request\r\n\r\n'),
    );
    t.after(() => web.close());
    const url = `postgresql://me@127.0.0.1:${await listenOnFreePort(web)}/chain`;
    assert.match((await failing(url, 'DATABASE_REFUSED')).message, /not a PostgreSQL server/);
  });

  it('rejects an invalid URL before it connects', () => {
    assert.throws(() => open('mysql://x/y'), { code: 'DATABASE_URL_INVALID' });
  });

  it('migrates once, and two concurrent nodes do not interfere with each other', async () => {
    const [one, other] = [server.open('twice'), server.open('twice')];
    const options = { schema: 'twice', deadlineMs: systemClock.monotonicMs() + 5_000, log: silent };
    await Promise.all([one, other].map((database) => migrate(database, options)));
    const sql = server.connect('twice');
    assert.equal((await sql`select * from migration`).length, MIGRATIONS.length);
    const next = { version: MIGRATIONS.length + 1, name: 'next', sql: 'create table added (id int)' };
    await migrate(one, options, { migrations: [...MIGRATIONS, next] });
    assert.equal((await sql`select * from added`).length, 0);
    await assert.rejects(migrate(other, options), { code: 'DATABASE_SCHEMA_NEWER' });
    const changed = [...MIGRATIONS, { ...next, sql: 'create table other (id int)' }];
    await assert.rejects(migrate(other, options, { migrations: changed }), { code: 'DATABASE_SCHEMA_CHANGED' });
    const broken = [
      ...MIGRATIONS,
      next,
      { version: next.version + 1, name: 'broken', sql: 'create table half (id int); no' },
    ];
    await assert.rejects(migrate(one, options, { migrations: broken }));
    assert.equal((await sql`select to_regclass('half') as half`)[0]?.half, null);
  });

  it('does not block on a change to another schema', async () => {
    const [one, other] = [server.open('one'), server.open('other')];
    const options = { deadlineMs: systemClock.monotonicMs() + 5_000, log: silent };
    await one.transaction(systemClock.monotonicMs() + 5_000, async (tx) => {
      await lockSchema(tx);
      await migrate(other, { ...options, schema: 'other' });
    });
  });

  it('reports when the server stops responding and when it recovers', async () => {
    const lines: string[] = [];
    const log = pino({}, { write: (line) => lines.push((JSON.parse(line) as { msg: string }).msg) });
    const database = open(server.url, 'public', log);
    await database.run(soon(), (sql) => sql`select 1`);
    await database.run(systemClock.monotonicMs() + 10_000, (sql) => sql`select pg_sleep(3.3)`);
    assert.deepEqual(lines, ['the database does not answer: waiting for it', 'the database answers again']);
    await database.close();
  });

  it('reuses the connections of a failed transaction', async () => {
    const database = server.open('public');
    await database.run(soon(), (sql) => sql`create table kept (id int primary key)`);
    const insertTwice = database.transaction(soon(), async (tx) => {
      await tx()`insert into kept values (1)`;
      await tx()`insert into kept values (1)`;
    });
    await assert.rejects(insertTwice, { code: '23505' });
    await database.transaction(soon(), (tx) => tx()`insert into kept values (2)`);
    const rows = await database.run(soon(), (sql) => sql`select id from kept`);
    assert.deepEqual([...rows], [{ id: 2 }]);
  });
});

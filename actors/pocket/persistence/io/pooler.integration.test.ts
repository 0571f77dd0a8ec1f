import assert from 'node:assert/strict';
import { chmodSync, existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { findFreePort } from '#runtime/testing/free-port.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { until } from '#test/support/command.ts';
import { RunningProcess } from '#test/support/running-command.ts';
import { advance, startActor, type TestServer, testServer } from '../testing/harness.ts';
import { queryValue } from '../testing/replica.ts';

const PGBOUNCER = ['/usr/sbin/pgbouncer', '/usr/bin/pgbouncer'].find(existsSync);

describe('behind PgBouncer', { skip: PGBOUNCER === undefined && 'needs the package pgbouncer' }, () => {
  let server: TestServer;
  let port: number;
  let pooler: RunningProcess;
  const urlOf = (database: string, password = 'word'): string =>
    `postgresql://potoroo:${password}@127.0.0.1:${port}/${database}`;
  const refuses = (url: string, code: string, message: RegExp): Promise<void> =>
    assert.rejects(startActor(url), { code, message });

  before(async () => {
    [server, port] = [await testServer(), await findFreePort()];
    const directory = temporaryDirectory();
    const [users, config] = [join(directory, 'users'), join(directory, 'pgbouncer.ini')];
    const databases = ['session', 'transaction', 'statement'].map(
      (mode) => `${mode} = host=${server.embedded.socketDirectory} dbname=potoroo pool_mode=${mode}`,
    );
    const settings = [`listen_port = ${port}`, 'listen_addr = 127.0.0.1', 'unix_socket_dir =', `auth_file = ${users}`];
    const login = ['auth_type = scram-sha-256', 'ignore_startup_parameters = search_path'];
    writeFileSync(users, '"potoroo" "word"\n');
    writeFileSync(config, ['[databases]', ...databases, '[pgbouncer]', ...settings, ...login, ''].join('\n'));
    for (const path of [directory, users, config]) chmodSync(path, 0o755);
    const identity = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};
    pooler = new RunningProcess([PGBOUNCER!, config], { ...identity, cwd: '/' });
    await until('PgBouncer listens', () => queryValue(urlOf('session'), 'select true').catch(() => false));
  });
  after(() => pooler.end('SIGKILL').finally(() => server.stop()));

  it('writes into its own schema in session mode, also after a reconnect', async (t) => {
    const actor = await startActor(`${urlOf('session')}?require_auth=scram-sha-256`);
    t.after(() => actor.stop());
    await advance(actor);
    await queryValue(
      server.url,
      "select pg_terminate_backend(pid) from pg_stat_activity where application_name like 'potoroo%'",
    );
    assert.equal((await advance(actor)).height, 2n);
    assert.equal(await queryValue(server.url, 'select max(height)::int from potoroo.block'), 2);
    assert.equal(await queryValue(server.url, "select count(*)::int from pg_tables where schemaname = 'public'"), 0);
  });

  it('refuses the other modes by name', async () => {
    await refuses(urlOf('transaction'), 'DATABASE_POOL_MODE', /in transaction mode/);
    await refuses(urlOf('statement'), 'DATABASE_POOL_MODE', /in statement mode/);
  });

  it('reports a refusal as a refusal', async () => {
    await refuses(urlOf('session', 'wrong'), 'DATABASE_REFUSED', /authentication failed/);
    await refuses(urlOf('absent'), 'DATABASE_REFUSED', /no such database/);
    await refuses(`${urlOf('session')}?work_mem=8MB`, 'DATABASE_REFUSED', /unsupported startup parameter/);
    await refuses(`${urlOf('session')}?sslmode=require`, 'DATABASE_REFUSED', /does not offer TLS/);
    await refuses(
      `${urlOf('session')}?require_auth=md5`,
      'DATABASE_REFUSED',
      /"scram-sha-256", which require_auth forbids/,
    );
    await refuses(`${server.url}?require_auth=scram-sha-256`, 'DATABASE_REFUSED', /"none", which require_auth forbids/);
  });
});

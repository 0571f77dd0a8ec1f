import assert from 'node:assert/strict';
import dns from 'node:dns';
import type { LookupFunction } from 'node:net';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Cluster } from 'iovalkey';
import { createCertificate } from '#test/support/certificate.ts';
import { until } from '#test/support/command.ts';
import { recordLog } from '#test/support/recorded-log.ts';
import { findFreePort } from '../../testing/free-port.ts';
import { refusingPort } from '../../testing/refusing-port.ts';
import { connect, SLOTS_REFRESH_MS } from './connect.ts';
import { SharedRateLimiter } from './rate-limiter.ts';
import { NO_VALKEY, ValkeyServer } from './testing/server.ts';
import { parseValkeyUrl } from './url.ts';
import { Valkey } from './valkey.ts';

/** One token in 1,000 seconds, so that none returns during a test. */
const SLOW = { perSecond: 0.001, burst: 5 };

async function open(t: TestContext, url: string) {
  const { log, lines } = recordLog();
  const valkey = await Valkey.open(url, log);
  t.after(() => valkey.close());
  const take = (cost: number, name = 'api-key') => new SharedRateLimiter(valkey).take(name, { ...SLOW, cost });
  return { valkey, lines, take };
}

test('a URL has a login, several hosts, a database and options', () => {
  assert.deepEqual(parseValkeyUrl('REDISS://me:p%40ss@a.example,[::1]:7000/2?ca_file=/ca.pem&prefix=test'), {
    addresses: [
      { host: 'a.example', port: 6_379 },
      { host: '::1', port: 7_000 },
    ],
    isTls: true,
    username: 'me',
    password: 'p@ss',
    database: 2,
    caFile: '/ca.pem',
    prefix: 'test',
  });
  const invalid = ['a:6379', 'http://a', 'valkey://', 'valkey://a:0', 'valkey://a,', 'valkey://a/x', 'valkey://:%@a'];
  for (const text of [...invalid, 'valkey://a?tls=1', 'valkey://a?ca_file=/ca.pem', 'valkey://a?prefix={x}'])
    assert.equal(parseValkeyUrl(text), null, text);
});

test('processes share a rate limit, and report a full or dead server until it recovers', {
  skip: NO_VALKEY,
}, async (t) => {
  const server = await ValkeyServer.start();
  t.after(() => server.stop());
  const [first, second] = [await open(t, server.url), await open(t, server.url)];
  assert.deepEqual([await first.take(3), await second.take(2), await second.take(9, 'other')], [0, 0, 0]);
  assert.ok((await first.take(1)) > 900_000);
  for (const key of (await server.command('keys', '*')) as string[]) {
    assert.doesNotMatch(key, /api-key/);
    assert.ok(Number(await server.command('pttl', key)) > 0);
  }

  // The buckets as they are after the server's clock was set back by a day.
  for (const key of (await server.command('keys', '*')) as string[])
    await server.command('hset', key, 'at', Date.now() + 86_400_000);
  const fast = { perSecond: 1_000, burst: 5, cost: 1 };
  await until('the refill', async () => (await new SharedRateLimiter(first.valkey).take('api-key', fast)) === 0);

  await server.command('config', 'set', 'maxmemory', 1);
  await assert.rejects(first.take(1), { code: 'VALKEY_FULL' });
  await server.kill();
  for (let i = 0; i < 3; i++) await assert.rejects(first.take(1), { code: 'VALKEY_UNAVAILABLE' });
  await server.restart();
  await until('the recovery', () => first.valkey.problem === null);
  assert.equal(await first.take(1, 'new'), 0);
  const messages = first.lines.map(({ msg }) => msg);
  assert.deepEqual(messages, ['Valkey is out of memory', 'Valkey is unavailable', 'Valkey recovered']);
});

test('TLS and a password come from the URL, and a failure is logged with its cause', { skip: NO_VALKEY }, async (t) => {
  const { certFile, keyFile } = createCertificate();
  const port = await findFreePort();
  const tls = ['--tls-port', `${port}`, '--tls-auth-clients', 'no'];
  const files = ['--tls-cert-file', certFile, '--tls-key-file', keyFile];
  const server = await ValkeyServer.start(...tls, ...files, '--requirepass', 'p@ss-word');
  t.after(() => server.stop());
  const working = await open(t, `valkeys://:p%40ss-word@127.0.0.1:${port}/1?ca_file=${certFile}`);
  assert.equal(await working.take(1), 0);
  for (const [url, reason] of [
    [`valkeys://:p%40ss-word@127.0.0.1:${port}`, /self-signed certificate/],
    [`valkeys://:wrong-word@127.0.0.1:${port}?ca_file=${certFile}`, /WRONGPASS/],
    [`valkey://127.0.0.1:${server.port}`, /NOAUTH/],
  ] as const) {
    const { lines, take } = await open(t, url);
    await assert.rejects(take(1), { code: 'VALKEY_UNAVAILABLE' });
    assert.match(String(lines[0]?.reason), reason);
    assert.doesNotMatch(JSON.stringify(lines), /-word/);
  }
});

test('a cluster is found through any listed node that is up, and holds keys on all of them', {
  skip: NO_VALKEY,
}, async (t) => {
  const servers = await ValkeyServer.startCluster();
  t.after(() => Promise.all(servers.map((server) => server.stop())));
  const { take } = await open(t, servers[1]!.url.replace('@', `@127.0.0.1:${await refusingPort()},`));
  const names = Array.from({ length: 20 }, (_, i) => `key-${i}`);
  for (const name of names) assert.deepEqual([await take(5, name), (await take(1, name)) > 0], [0, true]);
  for (const server of servers) assert.ok(Number(await server.command('dbsize')) > 0);
});

test('a cluster client that is closed while it refreshes its slots refreshes no more', {
  skip: NO_VALKEY,
}, async (t) => {
  const servers = await ValkeyServer.startCluster();
  t.after(() => Promise.all(servers.map((server) => server.stop())));
  const location = parseValkeyUrl(servers[0]!.url)!;
  const client = (await connect(location, location.addresses[0]!)).client as Cluster;
  t.after(() => client.disconnect());
  const refresh = client.refreshSlotsCache.bind(client);
  const { mock } = t.mock.method(client, 'refreshSlotsCache', (done?: Parameters<typeof refresh>[0]) => {
    refresh(done);
    if (client.status === 'ready') client.disconnect();
  });
  await until('the end', () => client.status === 'end');
  const count = mock.callCount();
  await sleep(1.5 * SLOTS_REFRESH_MS);
  assert.equal(mock.callCount(), count);
});

test('a name may have only an IPv6 address, and a user may lack the dangerous commands', {
  skip: NO_VALKEY,
}, async (t) => {
  const server = await ValkeyServer.start(...'--user safe on >word ~* +@all -@dangerous'.split(' '));
  t.after(() => server.stop());
  const unreachable = await refusingPort();
  const lookup: LookupFunction = (_name, { family }, done) => {
    setImmediate(done, family === 4 ? new Error('ENOTFOUND') : null, [{ address: '::ffff:127.0.0.1', family: 6 }]);
  };
  t.mock.method(dns, 'lookup', lookup);
  const url = `valkey://safe:word@valkey.test:${server.port}`;
  assert.equal(await (await open(t, url)).take(1), 0);
  await server.command('replicaof', '127.0.0.1', unreachable);
  for (const one of [url, url.replace('safe:word@', '')])
    assert.match(String((await open(t, one)).lines[0]?.reason), /is a replica/);
});

test('a server that evicts keys is not used until that is changed', { skip: NO_VALKEY }, async (t) => {
  const server = await ValkeyServer.start();
  t.after(() => server.stop());
  await server.command('config', 'set', 'maxmemory', '1gb', 'maxmemory-policy', 'allkeys-lru');
  const { valkey, lines, take } = await open(t, server.url);
  await assert.rejects(take(1), { code: 'VALKEY_UNAVAILABLE' });
  assert.match(JSON.stringify(lines), /set maxmemory-policy to noeviction/);
  await server.command('config', 'set', 'maxmemory-policy', 'noeviction');
  await until('the connection', () => valkey.problem === null);
  assert.equal(await take(1), 0);
});

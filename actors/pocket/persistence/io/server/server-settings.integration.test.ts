import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chownSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { toHex } from '#chain/encoding/hex.ts';
import { createHome } from '#config/home.ts';
import { systemClock } from '#runtime/clock.ts';
import { findFreePort } from '#runtime/testing/free-port.ts';
import { refusingPort } from '#runtime/testing/refusing-port.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { BIN, until } from '#test/support/command.ts';
import { databaseConfigSchema } from '../../config.ts';
import { openDatabase } from '../../testing/earlier-rows.ts';
import {
  address,
  advance,
  connect,
  startActor,
  type TestServer,
  testGenesis,
  testServer,
} from '../../testing/harness.ts';
import { HOSTILE_SETTINGS } from '../../testing/hostile-settings.ts';
import { queryValue } from '../../testing/replica.ts';
import type { Sql } from '../pool.ts';

/** The user that the server runs as when root runs the node. */
const UNPRIVILEGED = 65_534;

/** Role settings take precedence over server settings. */
const DEFAULTS_OF_ROLE = { search_path: 'nowhere', default_transaction_read_only: 'on', statement_timeout: '20ms' };

describe('a server with custom settings', () => {
  let server: TestServer;
  before(async () => {
    server = await testServer(HOSTILE_SETTINGS);
    await asOwner(
      ...Object.entries(DEFAULTS_OF_ROLE).map(([name, value]) => `alter role potoroo set ${name} = '${value}'`),
    );
  });
  after(() => server.stop());

  async function asOwner(...statements: string[]): Promise<void> {
    const sql = connect(server.url);
    await sql.unsafe(`set idle_session_timeout = 0; set transaction_timeout = 0; set statement_timeout = 0;
      set default_transaction_read_only = off`);
    for (const statement of statements) await sql.unsafe(statement);
    await sql.end();
  }

  it('does not override the settings that a database session relies on', async () => {
    const { url } = server;
    const database = openDatabase(url, 'mine', () => assert.fail('the connection was lost'));
    const names = Object.keys({ ...HOSTILE_SETTINGS, ...DEFAULTS_OF_ROLE });
    const settings = await database.transaction(systemClock.monotonicMs() + 5_000, async (tx) => {
      // Longer than what the server allows.
      await tx()`select pg_sleep(0.2)`;
      return tx()<{ name: string; setting: string }[]>`
        select name, setting from pg_settings
        where lower(name) = any(string_to_array(${names.join()}, ','))`;
    });
    await database.close();
    assert.deepEqual(Object.fromEntries(settings.map(({ name, setting }) => [name.toLowerCase(), setting])), {
      synchronous_commit: 'on',
      wal_writer_delay: '10000',
      transaction_timeout: '0',
      idle_in_transaction_session_timeout: '20000',
      bytea_output: 'hex',
      default_transaction_isolation: 'read committed',
      timezone: 'UTC',
      datestyle: 'ISO, MDY',
      lock_timeout: '0',
      idle_session_timeout: '0',
      search_path: '"mine"',
      default_transaction_read_only: 'off',
      statement_timeout: '20000',
    });
  });

  it('stores a chain, and loses no acknowledged write when it crashes', async () => {
    const actor = await startActor(server.url);
    const tip = await advance(actor, { payments: [{ to: address(2), balance: 6n, validUntil: 9n }] });
    const { pid } = server.embedded;
    process.kill(pid, 'SIGQUIT');
    await until('a new server', () => server.embedded.pid !== pid);
    await actor.stop();
    const next = await startActor(server.url);
    assert.equal(toHex((await next.ask.tip({})).blockHash), toHex(tip.blockHash));
    await next.stop();
  });

  it('is rejected if its database encoding cannot store all text', async () => {
    await asOwner("create database narrow encoding 'SQL_ASCII' template template0");
    const refused = startActor(server.url.replace(/\/potoroo$/, '/narrow'));
    await assert.rejects(refused, {
      code: 'DATABASE_SETTING',
      message: /server_encoding = SQL_ASCII.*create database/,
    });
  });
});

/** The key of both certificates, which are for 127.0.0.1 and valid from 2020 to 2120. It is useless elsewhere. */
const KEY = `-----BEGIN PRIVATE KEY-----
MC4CAQAwBQYDK2VwBCIEIDzvdYsGKonPCC7nn4StkJVafI8FyunrMU1XKYZBs1pD
-----END PRIVATE KEY-----`;
const ROOT = `-----BEGIN CERTIFICATE-----
MIIBGTCBzKADAgECAgEBMAUGAytlcDATMREwDwYDVQQDDAhkYXRhYmFzZTAgFw0y
MDAxMDEwMDAwMDBaGA8yMTIwMDEwMTAwMDAwMFowEzERMA8GA1UEAwwIZGF0YWJh
c2UwKjAFBgMrZXADIQBgwALJHJItaqfz/C279KeQK5ANOFjHBBlOVZ9kC8N/laND
MEEwDwYDVR0TAQH/BAUwAwEB/zAPBgNVHREECDAGhwR/AAABMB0GA1UdDgQWBBSh
CJSzjdNdQsYhAw4L2dE3eeZ3FzAFBgMrZXADQQBFW6LyH1eInGDEgImlv2OmjnQ5
IIy7wNST8xQSAihcKJNKEMDghqAzHvDYnhf6HU7tTHa+QsAOGzSDtMNrR8IP
-----END CERTIFICATE-----`;
/** Issued by ROOT, because OpenSSL 3.5 does not check whether a trusted root itself is revoked. */
const CERTIFICATE = `-----BEGIN CERTIFICATE-----
MIHnMIGaoAMCAQICAQIwBQYDK2VwMBMxETAPBgNVBAMMCGRhdGFiYXNlMCAXDTIw
MDEwMTAwMDAwMFoYDzIxMjAwMTAxMDAwMDAwWjARMQ8wDQYDVQQDDAZzZXJ2ZXIw
KjAFBgMrZXADIQBgwALJHJItaqfz/C279KeQK5ANOFjHBBlOVZ9kC8N/laMTMBEw
DwYDVR0RBAgwBocEfwAAATAFBgMrZXADQQAJWPfOtnqNTvxssK9qP4ZOMoh9tkmM
xADBCkVSwPzXcma8ajB4NfFHg/HGRBGieiiUNMc3QWj2zC6HxiiDqr8I
-----END CERTIFICATE-----`;
/** Revocation lists signed with KEY: an empty one, and one that revokes CERTIFICATE. */
const EMPTY_CRL = `-----BEGIN X509 CRL-----
MIGIMDwwBQYDK2VwMBMxETAPBgNVBAMMCGRhdGFiYXNlFw0yMDAxMDEwMDAwMDBa
GA8yMTIwMDEyODAxMDE0N1owBQYDK2VwA0EAShns/p8wSeqYdIjKIkKYZ+KWhaYf
B45TC9eKJ10G5qUmzTgFJX4uLCi86VtMOM4OmmmLCjc3mp7u+uKV72YDAg==
-----END X509 CRL-----`;
const REVOKING_CRL = `-----BEGIN X509 CRL-----
MIGeMFIwBQYDK2VwMBMxETAPBgNVBAMMCGRhdGFiYXNlFw0yMDAxMDEwMDAwMDBa
GA8yMTIwMDEwMTAwMDAwMFowFDASAgECFw0yMDAxMDEwMDAwMDBaMAUGAytlcANB
ADcCYLaLK65QWf/JuA35FqIYaAmw/L3XcxGDhcU53paHhLhxPX7AR5O7Zrc2m8qB
VvPAbxFM7JAQFe378E1zhwQ=
-----END X509 CRL-----`;

describe('a server over TCP that does not sync', () => {
  let server: TestServer;
  let port: number;
  const directory = temporaryDirectory();
  const [keyFile, certificateFile] = [join(directory, 'key.pem'), join(directory, 'certificate.pem')];
  const rootFile = join(directory, 'root.pem');
  before(async () => {
    port = await findFreePort();
    writeFileSync(rootFile, ROOT);
    writeFileSync(certificateFile, CERTIFICATE);
    writeFileSync(keyFile, KEY, { mode: 0o600 });
    if (process.getuid?.() === 0) for (const path of [directory, keyFile]) chownSync(path, UNPRIVILEGED, UNPRIVILEGED);
    const tls = { ssl: 'on', ssl_key_file: keyFile, ssl_cert_file: certificateFile };
    server = await testServer({
      fsync: 'off',
      full_page_writes: 'off',
      listen_addresses: '127.0.0.1',
      port: String(port),
      ...tls,
    });
  });
  after(() => server.stop());
  /** Whether the connection is encrypted. */
  const reach = async (url: string): Promise<boolean> => {
    const database = openDatabase(url, 'public');
    const query = (sql: Sql) => sql<{ ssl: boolean; name: string }[]>`
      select ssl, current_database() as name from pg_stat_ssl where pid = pg_backend_pid()`;
    const [row] = await database.run(systemClock.monotonicMs() + 2_000, query).finally(() => database.close());
    assert.equal(row?.name, 'potoroo', url);
    return row.ssl;
  };

  it('is rejected with the setting to change', async () => {
    await assert.rejects(
      startActor(`${server.url}?port=${port}`, {
        database: { durable_storage: databaseConfigSchema.parse({}).durable_storage },
      }),
      {
        code: 'DATABASE_SETTING',
        message: /fsync = off.*alter system set fsync = on.*database\.durable_storage/,
      },
    );
  });

  it('is accepted if its storage is declared durable, but not with a wrong encoding', async (t) => {
    const options = { database: { durable_storage: true } };
    const url = `postgresql://potoroo@127.0.0.1:${port}`;
    const actor = await startActor(`${url}/potoroo`, options);
    t.after(() => actor.stop());
    await advance(actor);
    assert.deepEqual(await actor.ask.health({}), { fault: null });
    await queryValue(`${url}/potoroo`, "create database narrow encoding 'SQL_ASCII' template template0");
    await assert.rejects(startActor(`${url}/narrow`, options), { code: 'DATABASE_SETTING', message: /encoding/ });
  });

  it('is checked, backed up and restored by commands with that declaration', async () => {
    const url = `postgresql://potoroo@127.0.0.1:${port}/potoroo`;
    await (await startActor(url, { database: { durable_storage: true } })).stop();
    const [source, target, backup] = [join(server.home, 'a'), join(server.home, 'b'), join(server.home, 'backup')];
    for (const [home, schema] of [
      [source, 'potoroo'],
      [target, 'restored'],
    ] as const) {
      createHome(home, { config: { database: { url, schema, durable_storage: true } }, genesis: testGenesis() });
    }
    for (const command of [
      ['backup', '--home', source, '--out', backup],
      ['restore', backup, '--home', target],
      ['check', '--home', target],
    ]) {
      execFileSync(process.execPath, [BIN, 'db', ...command], { stdio: 'pipe' });
    }
  });

  it('is reachable by the URLs that psql accepts', async () => {
    const { socketDirectory } = server.embedded;
    const urls = [
      `postgresql://potoroo@127.0.0.1:${port}/potoroo`,
      `postgresql://potoroo@127.0.0.1:${port}/potoroo?sslmode=disable&channel_binding=prefer&connect_timeout=9`,
      `postgresql://%70otoroo@127.0.0.1:${await refusingPort()},127.0.0.1:${port}/potoroo`,
      `postgresql://potoroo@/potoroo?host=${socketDirectory}&port=${port}&sslmode=require`,
      `postgresql:///%70otoroo?user=potoroo&host=${encodeURIComponent(socketDirectory)}&port=${port}`,
    ];
    for (const url of urls) assert.equal(await reach(url), false, url);
  });

  it('is refused if its certificate is revoked or for another host', async () => {
    const crl = join(directory, 'crl.pem');
    const query = `sslmode=verify-full&sslrootcert=${rootFile}&sslcrl=${crl}`;
    const url = `postgresql://potoroo@127.0.0.1:${port}/potoroo?${query}`;
    writeFileSync(crl, EMPTY_CRL);
    assert.equal(await reach(url), true);
    await assert.rejects(reach(`${url}&host=other.test&hostaddr=127.0.0.1`), { code: 'DATABASE_CERTIFICATE' });
    writeFileSync(crl, REVOKING_CRL);
    await assert.rejects(reach(url), { code: 'DATABASE_CERTIFICATE', message: /revoked/ });
  });

  it('is reached over TLS if the URL requires it, and is verified by its certificate', async () => {
    const url = `postgresql://potoroo@127.0.0.1:${port}/potoroo?sslmode=`;
    const root = `&sslrootcert=${encodeURIComponent(rootFile)}`;
    for (const mode of ['prefer', 'require', `require${root}`, `verify-ca${root}`, `verify-full${root}`]) {
      assert.equal(await reach(url + mode), true, mode);
    }
    await assert.rejects(reach(`${url}verify-full`), { code: 'DATABASE_CERTIFICATE', message: /sslrootcert/ });
  });
});

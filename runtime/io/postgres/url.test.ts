import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { hasCode } from '../../errors.ts';
import { temporaryDirectory } from '../../testing/temporary-directory.ts';
import { parseDatabaseUrl, parseReadUrl, urlForRole } from './url.ts';

const directory = temporaryDirectory();

function assertParsed(url: string, expected: object, environment: NodeJS.ProcessEnv = {}): void {
  const server = parseDatabaseUrl(url, environment);
  const columns = (['host', 'address', 'port', 'password', 'tls'] as const).map((key) => [
    key,
    server.endpoints.map((endpoint) => endpoint[key]),
  ]);
  const found: Record<string, unknown> = { ...server, ...Object.fromEntries(columns) };
  for (const [key, value] of Object.entries(expected)) assert.deepEqual(found[key], value, `${key} of ${url}`);
}

function assertRefused(url: string, reason: RegExp, environment: NodeJS.ProcessEnv = {}): void {
  assert.throws(
    () => parseDatabaseUrl(url, environment),
    (error: Error) =>
      hasCode(error, 'DATABASE_URL_INVALID') && reason.test(error.message) && !/secret/.test(error.message),
    url,
  );
}

test('a URL means what it means to libpq', () => {
  const cases: [string, object][] = [
    ['postgresql://me:se%2Fcret@db:5433/chain', { host: ['db'], port: [5433], user: 'me', password: ['se/cret'] }],
    ['postgres://me:se@cret@db/chain', { host: ['db'], port: [5432], password: ['se@cret'], database: 'chain' }],
    ['postgresql://[::1]:5433/chain', { host: ['::1'], port: [5433], needsPrimary: false }],
    ['postgresql://[::1]/chain%20one', { host: ['::1'], port: [5432], database: 'chain one' }],
    ['postgresql://one,two:5433/chain', { host: ['one', 'two'], port: [5432, 5433], needsPrimary: true }],
    ['postgresql://me@%2Frun%2Fpostgresql/chain?sslmode=require', { host: ['/run/postgresql'], tls: [null] }],
    ['postgresql://me@/chain?host=/run/postgresql&port=5433', { host: ['/run/postgresql'], port: [5433], user: 'me' }],
    ['postgresql:///chain?host=%2Frun&user=me&password=a%26b', { host: ['/run'], user: 'me', password: ['a&b'] }],
    ['postgresql:///?dbname=chain', { host: ['localhost'], database: 'chain' }],
    ['postgresql://db/chain?hostaddr=127.0.0.1', { host: ['db'], address: ['127.0.0.1'] }],
    ['postgresql://db/chain?sslmode=disable', { tls: [null] }],
    ['postgresql://db/chain?target_session_attrs=read-write', { needsPrimary: true }],
    ['postgresql://db/chain?require_auth=md5,none', { authMethods: ['none', 'md5'] }],
    ['postgresql://db/chain?require_auth=!none,!password,!gss,!sspi,!oauth', { authMethods: ['md5', 'scram-sha-256'] }],
    [
      'postgresql://db/chain?keepalives_idle=9&keepalives_count=3',
      { keepaliveMs: 9_000, ineffective: ['keepalives_count'] },
    ],
    [
      'postgresql://db/chain?connect_timeout=3&channel_binding=prefer&application_name=mine&options=-c%20work_mem%3D8MB',
      { connectTimeoutMs: 3_000, settings: { application_name: 'mine', options: '-c work_mem=8MB' } },
    ],
  ];
  for (const [url, expected] of cases) assertParsed(url, expected);
});

test('environment variables supply what the URL leaves out', () => {
  const environment = { PGHOST: 'one,two', PGPORT: '6432', PGUSER: 'me', PGPASSWORD: 'word', PGSSLMODE: 'require' };
  assertParsed('postgresql://', { host: ['one', 'two'], port: [6432, 6432], database: 'me' }, environment);
  assertParsed(
    'postgresql://you@db:1/x?ssl=false',
    { port: [1], user: 'you', password: ['word'], tls: [null] },
    environment,
  );
  assert.equal(parseDatabaseUrl('postgresql://db/chain', environment).endpoints[0]!.tls?.isRequired, true);
});

test('a password file is searched for each host', () => {
  const file = join(directory, 'pgpass');
  writeFileSync(file, '# one:*:*:*:comment\none:1:*:*:other\none:*:chain:me:a\\:b\n*:*:*:me:last\n');
  assertParsed('postgresql://me@one,two/chain', { password: ['a:b', 'last'] }, { PGPASSFILE: file });
});

test('sslmode decides what is verified', () => {
  const summary = (query: string): boolean[] => {
    const { isRequired, options } = parseDatabaseUrl(`postgresql://127.0.0.1/chain?${query}`, {}).endpoints[0]!.tls!;
    return [isRequired, options.rejectUnauthorized === true, options.checkServerIdentity === undefined];
  };
  assert.deepEqual(summary('sslmode=prefer'), [false, false, false]);
  assert.deepEqual(summary('sslmode=require'), [true, false, false]);
  assert.deepEqual(summary('requiressl=1'), [true, false, false]);
  assert.deepEqual(summary('sslmode=verify-ca'), [true, true, false]);
  assert.deepEqual(summary('sslmode=verify-full'), [true, true, true]);
  assert.deepEqual(summary('sslrootcert=system'), [true, true, true]);
});

test('a server on another host must prove its name, unless the URL chooses a mode', () => {
  const isVerified = (url: string): boolean[] =>
    parseDatabaseUrl(`postgresql://${url}`, {}).endpoints.map(
      ({ tls }) =>
        tls?.isRequired === true && tls.options.rejectUnauthorized === true && !tls.options.checkServerIdentity,
    );
  const remote = [
    'db',
    '10.0.0.2',
    '[fd00::1]',
    '127.0.0.1.example.org',
    'localhost/?hostaddr=10.0.0.2',
    'db/?sslmode=',
  ];
  for (const url of [...remote, 'db/?ssl_min_protocol_version=TLSv1.3']) assert.deepEqual(isVerified(url), [true], url);
  const local = ['', 'localhost', '127.0.0.1', '127.3.2.1', '[::1]', '%2Frun', 'db/?hostaddr=127.0.0.1'];
  for (const url of [...local, 'db/?sslmode=disable', 'db/?sslmode=require'])
    assert.deepEqual(isVerified(url), [false], url);
  assert.deepEqual(isVerified('127.0.0.1,db'), [false, true]);
  assert.equal(urlForRole('postgresql://me@db/chain', 'you'), 'postgresql://you@db:5432/chain?sslmode=verify-full');
});

test('an invalid URL is refused with the reason, and without the password', () => {
  const cases: [string, RegExp][] = [
    ['', /must look like/],
    ['localhost', /must look like/],
    ['mysql://x/y', /must look like/],
    ['postgresql://me%00options@db/chain', /must look like/],
    ['postgresql://me:1/secret@db/chain', /%2F/],
    ['postgresql://me:1#secret@db/chain', /%23/],
    ['postgresql://me:secret%@db/chain', /%25/],
    ['postgresql://db:99999/chain', /port 99999/],
    ['postgresql://db/chain?sslmode=yes', /sslmode=yes is not one of disable/],
    [
      'postgresql://db/chain?sslmode=verify-full&sslrootcert=/nowhere',
      /sslrootcert=\/nowhere cannot be read \(ENOENT\)/,
    ],
  ];
  for (const [url, reason] of cases) assertRefused(url, reason);
});

test('a parameter that cannot be honoured is refused by name', () => {
  const queries = [
    'channel_binding=require',
    'gssencmode=require',
    'requirepeer=postgres',
    'service=chain',
    'sslcertmode=require',
    'ssl_mode=require',
    'oauth_issuer=secret',
    'scram_client_key=secret',
    'target_session_attrs=standby',
    'require_auth=md5,!none',
    'require_auth=scram',
    'sslcrl=/nowhere&sslmode=verify-full',
    'sslrootcert=system&sslmode=require',
    'sslnegotiation=direct',
    'connect_timeout=soon',
  ];
  for (const query of queries) assertRefused(`postgresql://localhost/chain?${query}`, new RegExp(query.split('=')[0]!));
  assertRefused('postgresql://db/chain', /variable PGCHANNELBINDING=require/, { PGCHANNELBINDING: 'require' });
});

test('a URL of standbys accepts each host, and its errors name the key', () => {
  const { endpoints, needsPrimary } = parseReadUrl('postgresql://me@one,two:5433/chain?target_session_attrs=standby');
  assert.deepEqual([endpoints.map(({ port }) => port), needsPrimary], [[5432, 5433], false]);
  assert.throws(() => parseReadUrl('two:5433'), { code: 'DATABASE_URL_INVALID', message: /^database\.read_url / });
});

test('the URL for another role keeps the servers and drops the credentials', () => {
  assert.equal(
    urlForRole(
      'postgresql://me:secret@one,[::1]:5433/my%20chain?sslmode=require&password=secret&work_mem=1',
      'you',
      '/a b/p',
    ),
    'postgresql://you@one:5432,[::1]:5433/my%20chain?sslmode=require&passfile=/a%20b/p',
  );
});

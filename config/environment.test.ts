import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { listSettings } from '#cli/commands/config/settings.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { environmentWarnings } from './environment.ts';
import { parseConfig, traceConfig } from './load.ts';
import { configJsonSchema } from './schema.ts';

const home = temporaryDirectory();

function trace(environment: Record<string, string>, file: object = {}) {
  writeFileSync(join(home, 'config.json'), JSON.stringify(file));
  return traceConfig(home, environment);
}

function secretFile(content: string | Buffer): string {
  writeFileSync(join(home, 'secret'), content);
  return join(home, 'secret');
}

describe('configuration from the environment', () => {
  it('has a variable for every key', () => {
    const sections = Object.entries(parseConfig('{}')).filter(([, value]) => typeof value === 'object');
    const environment = Object.fromEntries(
      sections.flatMap(([section, keys]) =>
        Object.entries(keys as object).map(([key, value]) => [
          `POTOROO_${section}__${key}`.toUpperCase(),
          typeof value === 'string' ? value : JSON.stringify(value),
        ]),
      ),
    );
    const { config, overrides } = trace(environment);
    assert.equal(overrides.length, Object.keys(environment).length);
    assert.deepEqual(config, trace({}).config);

    const { properties } = configJsonSchema() as { properties: Record<string, { type: string }> };
    for (const [key, { type }] of Object.entries(properties)) {
      if (type === 'object' || key === 'version') continue;
      const value = { output_addresses: 'ab'.repeat(20), extensions: '[{"name":"a","module":"a.mjs"}]' }[key] ?? '60';
      assert.equal(trace({ [`POTOROO_${key.toUpperCase()}`]: value }).overrides.length, 1, key);
    }
  });

  it('overrides the file, with values of the type of the key', () => {
    const { config } = trace(
      {
        POTOROO_RPC__PORT: '81',
        POTOROO_RPC__CORS_ORIGINS: 'https://a.test, https://b.test',
        POTOROO_RPC__CORS_ORIGINS__2: 'https://c.test',
        POTOROO_LOG__FILE: '123',
        POTOROO_DATABASE__RETENTION: '5000',
        POTOROO_SERVICER__SERVICES__0021__HEADERS__X_API_KEY: 'new',
      },
      {
        rpc: { port: 80, host: '127.0.0.2' },
        servicer: { services: { '0021': { url: 'http://a.test', headers: { 'x-api-key': 'old' } } } },
      },
    );
    assert.deepEqual([config.rpc.port, config.rpc.host, config.rpc.cors_origins.length], [81, '127.0.0.2', 3]);
    assert.deepEqual([config.log.file, config.database.retention], [join(home, '123'), 5000]);
    assert.deepEqual(config.servicer.services['0021']!.headers, { 'x-api-key': 'new' });
  });

  it('reads a secret from a file in any encoding and line ending, and never shows it', () => {
    const url = 'postgresql://node:hunter2@db.test/potoroo';
    for (const content of [url, `${url}\r\n`, Buffer.from(`\ufeff${url}\n`, 'utf16le')]) {
      const traced = trace({ POTOROO_DATABASE__URL__FILE: secretFile(content) });
      assert.equal(traced.config.database.url, url);
      assert.deepEqual(
        listSettings(traced).find(({ key }) => key === 'database.url'),
        { key: 'database.url', value: '***', source: 'POTOROO_DATABASE__URL__FILE' },
      );
    }
    assert.throws(() => trace({ POTOROO_RPC__PORT__FILE: secretFile('hunter2') }), { message: /is "\*\*\*"/ });
    assert.throws(() => trace({ POTOROO_DATABASE__URL__FILE: url }), { message: /^[^:]*readable file \(ENOENT\)$/ });
  });

  it('hides passwords, API keys and backend URLs of the file', () => {
    const secret = 'hunter2-hunter2-hunter2';
    const traced = trace(
      {},
      {
        database: { url: `postgresql://node:${secret}@db.test/potoroo` },
        servicer: { services: { '0021': { url: `http://a.test/${secret}`, headers: { key: secret } } } },
        gateway: { applications: [{ address: '0'.repeat(40), api_keys: [secret] }] },
      },
    );
    assert.doesNotMatch(JSON.stringify(listSettings(traced)), /hunter2/);
  });

  it('names the variable and the fix', () => {
    const cases: [Record<string, string>, RegExp][] = [
      [{ POTOROO_RPC__PROT: '1' }, /^POTOROO_RPC__PROT has the unknown key PROT\. Use one of .*PORT/],
      [{ POTOROO_RPC__PORT: 'eighty' }, /^POTOROO_RPC__PORT: rpc\.port is "eighty": .*number/],
      [{ POTOROO_RPC__PORT__X: '1' }, /^POTOROO_RPC__PORT__X has no key X/],
      [{ POTOROO_P2P__PEERS__3: 'x' }, /^POTOROO_P2P__PEERS__3 has the list index 3\. Use 0 to 0/],
      [{ POTOROO_P2P__PEERS: '["a",' }, /^POTOROO_P2P__PEERS: line 1/],
      [{ POTOROO_RPC__PORT: '1', POTOROO_RPC__PORT__FILE: 'x' }, /^POTOROO_RPC__PORT is also set from a file/],
    ];
    for (const [environment, message] of cases) assert.throws(() => trace(environment), { message });
  });

  it('refuses a whole section or a missing separator, and ignores the variables of other programs', () => {
    assert.throws(() => trace({ POTOROO_RPC: 'x' }), { message: /^POTOROO_RPC is no setting.* POTOROO_RPC__KEY/ });
    assert.throws(() => trace({ POTOROO_DATABASE_URL: 'x' }), { message: /use POTOROO_DATABASE__URL/ });
    const environment = { POTOROO_HOME: '/x', POTOROO_VERSION: '9', POTOROO_RPC_PORT: 'tcp://10.0.0.1:50832' };
    assert.deepEqual(trace(environment).overrides, []);
    assert.deepEqual(environmentWarnings(environment), [
      'POTOROO_RPC_PORT is ignored. To set that key, use POTOROO_RPC__PORT',
    ]);
  });
});

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { traceConfig } from '#config/load.ts';
import { configJsonSchema } from '#config/schema.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { checkFiles } from './files.ts';

const REMOTE = '/ip4/127.0.0.1/tcp/1/p2p/12D3KooWGC6TvWhfapngX6wvJHMYvKpDMXPb3ZnCZ6dMoaMtimQ5';
/** The node creates these. The genesis file has a check of its own. */
const CREATED = /^(log\.file|.*\.address_file|signer\.(record|remote_key)_file|p2p\..*|consensus\.journal_file)$/;

test('config check names the key of each file that is missing, and accepts it once it exists', () => {
  const home = temporaryDirectory();
  for (const name of ['present', 'initdb', 'postgres']) writeFileSync(join(home, name), '');
  const check = (config: Record<string, object>, isNode = true): void => {
    const signer = { key_file: 'present', ...config.signer };
    writeFileSync(join(home, 'config.json'), JSON.stringify({ ...config, signer }));
    checkFiles(traceConfig(home, {}).config, isNode);
  };
  const valkey = (path: string) => `valkeys://:secret@cache?ca_file=${path}`;
  const cases: Record<string, (path: string) => Record<string, object>> = {
    'servicer.services.0001.ca_file': (ca_file) => ({
      servicer: { services: { '0001': { url: 'https://a', ca_file } } },
    }),
    'servicer.valkey_url': (path) => ({ servicer: { valkey_url: valkey(path) } }),
    'gateway.valkey_url': (path) => ({ gateway: { valkey_url: valkey(path) } }),
    'gateway.cache_valkey_url': (path) => ({ gateway: { cache_valkey_url: valkey(path) } }),
  };
  // A new key that names a file fails this test until it is checked, or listed as created.
  for (const [section, { properties = {} }] of Object.entries(configJsonSchema().properties!)) {
    for (const key of Object.keys(properties).filter(
      (one) => /file$/.test(one) && !CREATED.test(`${section}.${one}`),
    )) {
      cases[`${section}.${key}`] = (path) => ({ [section]: { [key]: path } });
    }
  }
  assert.ok('signer.key_file' in cases);
  for (const [key, naming] of Object.entries(cases)) {
    for (const [path, cause] of [
      [join(home, 'absent'), 'ENOENT'],
      [home, 'EISDIR'],
    ] as const) {
      const message = `${key} needs "${path}": it must be a readable file (${cause})`;
      assert.throws(() => check(naming(path)), { code: 'CONFIG_INVALID', message });
    }
    check(naming(join(home, 'present')));
  }
  assert.throws(() => check({ database: { programs: join(home, 'absent') } }), /database\.programs needs .*initdb/);
  check({ database: { programs: home } });
  check({ signer: { key_file: 'absent', remote: REMOTE } });
  check({ signer: { key_file: 'absent' } }, false);
});

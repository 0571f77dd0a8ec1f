import assert from 'node:assert/strict';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { newKeyFile } from '#keys/key-format.ts';
import { CodedError } from '#runtime/errors.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { createHome } from './home.ts';
import { loadConfig, parseConfig } from './load.ts';
import { configJsonSchema } from './schema.ts';

const directory = temporaryDirectory();
const validatorKey = await newKeyFile();

/** The error that a config.json with this content gives. */
function refusal(content: unknown): CodedError {
  try {
    parseConfig(typeof content === 'string' ? content : JSON.stringify(content));
  } catch (error) {
    if (error instanceof CodedError) return error;
    throw error;
  }
  throw new Error('was accepted');
}

describe('configuration', () => {
  it('requires no keys', () => {
    const config = parseConfig('{}');
    assert.equal(config.rpc.port, 50_832);
    assert.equal(config.database.url, '');
    assert.equal(config.p2p.key_file, 'keys/node.key');
  });

  it('names the key, the value and the fix for an invalid value', () => {
    const { code, message } = refusal({ rpc: { port: 'abc' } });
    assert.equal(code, 'CONFIG_INVALID');
    assert.match(message, /rpc\.port is "abc": .*number.*TCP port of the HTTP API/);
  });

  it('refuses unknown keys and names the known ones', () => {
    assert.match(refusal({ rpc: { prot: 1 } }).message, /rpc\.prot is 1: unknown key\. .*port/);
    assert.match(refusal({ loging: {} }).message, /loging is \{\}: .*consensus/);
  });

  it('refuses values that contradict each other', () => {
    assert.match(refusal({ rpc: { port: 7 }, telemetry: { port: 7 } }).message, /telemetry\.port is 7: .*rpc\.port/);
    assert.match(refusal({ consensus: { timeout_cap_ms: 200 } }).message, /consensus\.timeout_cap_ms is 200/);
  });

  it('names the one peer among several that can never be dialled, and the reason', () => {
    const peers = ['/ip4/203.0.113.7/tcp/42069', '/ip4/203.0.113.8'];
    const { code, message } = refusal({ p2p: { peers } });
    assert.equal(code, 'CONFIG_INVALID');
    assert.match(
      message,
      /p2p\.peers\.1 is "\/ip4\/203\.0\.113\.8": it has no port; expected an address such as \/ip4/,
    );
  });

  it('rejects a schema name that PostgreSQL would alter', () => {
    assert.equal(refusal({ database: { schema: 'Node-1' } }).code, 'CONFIG_INVALID');
  });

  it('reports that a file is not JSON', () => {
    assert.equal(refusal('{').code, 'CONFIG_UNREADABLE');
    assert.equal(refusal('[]').code, 'CONFIG_INVALID');
  });

  it('names the location of an error', () => {
    assert.match(refusal('{\n  "rpc": {\n    "port": "abc"\n  }\n}').message, /line 3: rpc\.port/);
    assert.match(refusal('{\n  "rpc": {"port": 1,}\n}').message, /^config\.json: line 2, column 21 .*comma/);
    assert.match(refusal('{"rpc": {}, "rpc": {"port": 1}}').message, /line 1, column 13 repeats the key "rpc"/);
  });

  it('shows no password', () => {
    for (const config of [
      { database: { pasword: 'hunter2' } },
      { servicer: { services: { '0021': { url: 'htps://node.example/hunter2?key=hunter2' } } } },
      { servicer: { services: { '0021': 'https://node.example/?key=hunter2' } } },
      { servicer: { valkey_url: 'valkey://:hunter2@a:6379,b:0' } },
      { databse: { url: 'postgres://me:hunter2@db/chain' } },
      { database: 'POSTGRES://me:hunter2@db/chain' },
      { database: { schema: 'postgres://me:1/hunter2@db/chain' } },
      '{"database": {"url": "postgres://me:hunter2@db/chain}}',
      '{"database": {"url": postgres://me:hunter2@db/chain}}',
    ]) {
      const { message, data } = refusal(config);
      assert.doesNotMatch(message + JSON.stringify(data), /hunter2/);
    }
  });

  it('has a JSON Schema with a description for every key', () => {
    const missing: string[] = [];
    const visit = (path: string, schema: { properties?: object; description?: string }): void => {
      for (const [name, inner] of Object.entries(schema.properties ?? {})) visit(`${path}.${name}`, inner);
      if (!schema.properties && !schema.description) missing.push(path);
    };
    visit('', configJsonSchema());
    assert.deepEqual(missing, []);
  });
});

describe('home', () => {
  const contents = { config: { rpc: { port: 1234 } }, genesis: '{}', validatorKey };
  const newHome = () => createHome(temporaryDirectory(), contents);

  it('is created once, with secrets that only the owner can read', () => {
    const layout = newHome();
    assert.equal(statSync(layout.validatorKey).mode & 0o777, 0o600);
    assert.equal(statSync(layout.keys).mode & 0o777, 0o700);
    assert.equal(readFileSync(layout.genesis, 'utf8'), '{}');
    assert.throws(() => createHome(layout.home, contents), { code: 'HOME_EXISTS' });
  });

  it('is read as editors save it', () => {
    const layout = newHome();
    const text = '\ufeff{\r\n  "rpc": { "port": 1234 }\r\n}\r\n';
    for (const bytes of [Buffer.from(text), Buffer.from(text, 'utf16le')]) {
      writeFileSync(layout.config, bytes);
      assert.equal(loadConfig(layout.home).rpc.port, 1234);
    }
    assert.equal(statSync(layout.config).mode & 0o777, 0o600);
  });

  it('is loaded with absolute paths', () => {
    const { home, genesis } = newHome();
    const config = loadConfig(home);
    assert.equal(config.rpc.port, 1234);
    assert.equal(config.genesis_file, genesis);
    assert.equal(config.rpc.address_file, '');
  });

  it('is rejected if the directory is not a home', () => {
    assert.throws(() => loadConfig(join(directory, 'absent')), { code: 'HOME_MISSING' });
    writeFileSync(join(directory, 'config.json'), 'x');
    assert.throws(() => loadConfig(directory), { code: 'CONFIG_UNREADABLE' });
  });
});

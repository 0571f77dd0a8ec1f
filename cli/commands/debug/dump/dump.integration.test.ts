import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { homeLayout } from '#config/home-layout.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { listKeySecrets, unpackDump } from '#test/support/dump.ts';
import { runCommand } from '../../../testing/in-process.ts';

/** Plain words, which no pattern can recognize. */
const secret = (name: string): string => `hunter-${name}-otter`;
const PEER = `12D3KooW${'x'.repeat(36)}abcdefgh`;
const CONFIG = {
  database: {
    url: `postgresql://node:${secret('database')}@127.0.0.1:1/chain`,
    read_url: `postgresql://node:${secret('standby')}@127.0.0.1:1,127.0.0.1:2/chain`,
  },
  signer: { password_file: 'password' },
  telemetry: { otlp_url: `http://${secret('collector')}@127.0.0.1:1/?key=${secret('query')}` },
  servicer: {
    valkey_url: `redis://:${secret('valkey')}@127.0.0.1:1`,
    services: {
      '0021': { url: `http://127.0.0.1:1/${secret('path')}`, headers: { 'x-any': `Token ${secret('header')}` } },
    },
  },
  gateway: { applications: [{ address: 'ab'.repeat(20), api_keys: [secret('client')] }] },
  extensions: [{ name: 'hook', module: 'hook.mjs', config: { to: [`"é"\n${secret('extension')}`] } }],
};
const CONFIGURED = [...JSON.stringify(CONFIG).matchAll(/hunter-\w+-otter/g)].map(([text]) => text);

test('a dump has no secret of its home, even if the log and a dead letter quote them', async () => {
  const home = homeLayout(temporaryDirectory());
  const created = await runCommand('keys', 'create', '--name', 'validator', '--keys-dir', home.keys, '--unencrypted');
  assert.equal(created.code, 0, created.stderr);
  writeFileSync(home.config, JSON.stringify(CONFIG));
  writeFileSync(join(home.home, 'password'), secret('file'));
  const keyFile = readFileSync(home.validatorKey, 'utf8');
  const words = CONFIGURED.filter((text) => text !== secret('extension'));
  const quoted = [JSON.stringify({ msg: 'loaded', CONFIG, keyFile }), `refused ${words.join(' and ')}`, keyFile];
  for (const directory of [home.logs, home.deadLetters]) mkdirSync(directory);
  writeFileSync(join(home.logs, 'node.log'), [`{"peer":"/ip4/10.0.0.1/tcp/1/p2p/${PEER}"}`, ...quoted].join('\n'));
  const letter = { version: 1, id: '1', time: '', actor: 'rpc', from: 'main', message: 'ask submit', deaths: [] };
  const body = { body: secret('body'), text: secret('body') };
  writeFileSync(join(home.deadLetters, '1.json'), JSON.stringify({ ...letter, ...body }));

  const out = join(home.home, 'dump.tar.gz');
  const dump = () => runCommand('debug', 'dump', '--home', home.home, '--out', out);
  const { code, stderr } = await dump();
  assert.equal(code, 0, stderr);
  assert.match(stderr, /^warning: actors\.json is left out\. NODE_NOT_RUNNING/m);
  assert.equal(statSync(out).mode & 0o777, 0o600);
  const files = await unpackDump(out);
  for (const one of [...CONFIGURED, secret('file'), secret('body'), ...listKeySecrets(home)])
    for (const [name, text] of files) assert.ok(!text.includes(one), `${name} has ${one}`);

  assert.match(
    files.get('node.log')!,
    /^\{"peer":"\/ip4\/10.0.0.1\/tcp\/1\/p2p\/…abcdefgh"\}\n\{"msg":"loaded",.*\}\nrefused \*+ and /,
  );
  assert.deepEqual(JSON.parse(files.get('dead-letters.json')!), [letter]);
  assert.equal(JSON.parse(files.get('config.json')!).extensions[0].name, 'hook');
  assert.match(JSON.parse(files.get('missing.json')!)['metrics.txt'], /^NODE_NOT_RUNNING/);
  assert.match((await dump()).stderr, /USAGE: .* exists/);
});

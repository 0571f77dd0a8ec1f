import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { homeLayout } from '../../runtime/files/home-layout.ts';
import { localnetLayout } from '../files.ts';
import { scaledTimeouts, slowdownOf } from './crowding.ts';
import { prepareNetwork } from './network.ts';

test('the database password appears only in owner-only files, and in no message', async (context) => {
  const directory = mkdtempSync(join(tmpdir(), 'potoroo-network-'));
  context.after(() => rmSync(directory, { recursive: true }));
  const layout = localnetLayout(directory);
  const databaseUrl = 'POSTGRES://me:pa@ssword@127.0.0.1:1/chain';
  await prepareNetwork(layout, { validators: 1, databaseUrl });
  const { config, genesis } = homeLayout(layout.home(1));
  for (const file of [config, layout.status]) {
    assert.ok(readFileSync(file, 'utf8').includes(databaseUrl));
    assert.equal(statSync(file).mode & 0o777, 0o600, file);
  }
  assert.ok(!readFileSync(genesis, 'utf8').includes('ssword'));
  await assert.rejects(
    prepareNetwork(layout, { validators: 1, databaseUrl: 'postgres://other' }),
    (error: { code: string; message: string }) => {
      assert.equal(error.code, 'LOCALNET_MISMATCH');
      assert.match(error.message, /postgres:\/\/me@127\.0\.0\.1:1\/chain/);
      assert.doesNotMatch(error.message, /ssword/);
      return true;
    },
  );
});

test('genesis entries are read as editors save them, and an error names their file', async (context) => {
  const directory = mkdtempSync(join(tmpdir(), 'potoroo-network-'));
  context.after(() => rmSync(directory, { recursive: true }));
  const layout = localnetLayout(join(directory, 'net'));
  const genesis = join(directory, 'entries.json');
  const options = { validators: 1, databaseUrl: undefined, genesis };
  const refused = async (text: string, code: string, message: string): Promise<void> => {
    writeFileSync(genesis, text);
    await assert.rejects(prepareNetwork(layout, options), (error: { code: string; message: string }) => {
      assert.ok(error.code === code && error.message.startsWith(`${genesis}: ${message}`), error.message);
      return true;
    });
    assert.ok(!existsSync(layout.status));
  };
  await refused('{"vote_weight": stake}', 'LOCALNET_GENESIS', 'line 1, column 17');
  await refused('{"vote_weight": "much"}', 'GENESIS_INVALID', 'vote_weight is "much"');
  writeFileSync(genesis, Buffer.from('\ufeff{"vote_weight": "stake"}\r\n', 'utf16le'));
  const { nodes } = await prepareNetwork(layout, options);
  assert.equal(JSON.parse(readFileSync(homeLayout(nodes[0]!.home).genesis, 'utf8')).vote_weight, 'stake');
});

test('only a network with more than four nodes per core gets longer timeouts', () => {
  assert.deepEqual(scaledTimeouts(slowdownOf(8, 2)), {});
  assert.deepEqual(scaledTimeouts(slowdownOf(16, 2)), {
    consensus: { timeout_ms: 8_000, resend_ms: 2_000 },
    supervision: { stall_timeout_ms: 20_000 },
  });
});

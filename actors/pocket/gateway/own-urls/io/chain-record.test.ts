import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { ChainRecord, readSocketPath } from './chain-record.ts';

const [A, B, C] = ['a', 'b', 'c'].map((name) => `https://${name}.example/SECRET`) as [string, string, string];

test('a chain is remembered only while a URL that has shown it is in use', () => {
  const file = join(temporaryDirectory(), 'chain.json');
  writeFileSync(file, '{"version":');
  const record = new ChainRecord(file, [A, B, C]);
  for (const shown of [[], [A], [B]]) record.add('ethereum:1', shown);
  const chains = [[A], [B, C], [C]].map((urls) => new ChainRecord(file, urls).chain);
  assert.deepEqual(chains, ['ethereum:1', 'ethereum:1', undefined]);
  assert.doesNotMatch(readFileSync(file, 'utf8'), /SECRET/);
});

test('a record of 1.0.0 keeps its meaning, and gains the blocks of its chain', () => {
  const file = join(temporaryDirectory(), 'chain.json');
  const urls = [createHash('sha256').update(A).digest('hex')];
  writeFileSync(file, JSON.stringify({ version: 1, chain: 'bitcoin:mainnet', urls }));
  const record = new ChainRecord(file, [A, B]);
  assert.deepEqual([record.chain, record.hasShown(A), record.hasShown(B)], ['bitcoin:main', true, false]);
  const landmarks = { genesis: 'aa', checkpoint: { height: 9n, hash: 'bb' } };
  record.add('bitcoin:main', [B], landmarks);
  const reopened = new ChainRecord(file, [A]);
  assert.deepEqual([reopened.landmarksOf('bitcoin:main'), reopened.landmarksOf('bitcoin:test')], [landmarks, {}]);
});

test("the path of a WebSocket is that of the recorded chain's nodes", () => {
  const file = join(temporaryDirectory(), 'chain.json');
  const paths = [readSocketPath(file)];
  for (const chain of ['ethereum:1', 'cometbft:hub-4'] as const) {
    new ChainRecord(file, []).add(chain, [A]);
    paths.push(readSocketPath(file));
  }
  assert.deepEqual(paths, ['', '', '/websocket']);
});

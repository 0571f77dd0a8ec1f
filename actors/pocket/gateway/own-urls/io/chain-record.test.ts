import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { ChainRecord } from './chain-record.ts';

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

import assert from 'node:assert/strict';
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { localnetLayout } from '../files.ts';
import { prepareNetwork } from './prepare.ts';

const plan = { nodes: 2, k: 10, slotMs: 500, isLine: false };

test('an existing network rejects options that differ from those it was created with', async () => {
  const directory = temporaryDirectory();
  const layout = localnetLayout(directory);
  await prepareNetwork(layout, plan);
  for (const [change, message] of [
    [{ nodes: 3 }, /has nodes 2, not 3/],
    [{ k: 20 }, /has k 10, not 20/],
    [{ slotMs: 200 }, /has slot-ms 500, not 200/],
  ] as const) {
    await assert.rejects(prepareNetwork(layout, { ...plan, ...change }), { code: 'LOCALNET_MISMATCH', message });
  }
  assert.equal((await prepareNetwork(layout, plan)).nodes.length, 2);
});

test('a new network does not replace a directory that holds a database', async () => {
  const directory = temporaryDirectory();
  const layout = localnetLayout(directory);
  mkdirSync(join(layout.home(2), 'db'), { recursive: true });
  await assert.rejects(prepareNetwork(layout, plan), { code: 'LOCALNET_MISMATCH', message: /already holds db/ });
  assert.deepEqual(readdirSync(directory, { recursive: true }), ['node-2', 'node-2/db']);
});

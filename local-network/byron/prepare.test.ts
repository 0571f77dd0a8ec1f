import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { localnetLayout } from '../files.ts';
import { prepareNetwork } from './prepare.ts';

test('an existing network rejects options that differ from those it was created with', async (context) => {
  const directory = mkdtempSync(join(tmpdir(), 'potoroo-byron-prepare-'));
  context.after(() => rmSync(directory, { recursive: true, force: true }));
  const layout = localnetLayout(directory);
  const plan = { nodes: 2, k: 10, slotMs: 500, isLine: false };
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

test('a new network does not replace a directory that holds a database', async (context) => {
  const directory = mkdtempSync(join(tmpdir(), 'potoroo-byron-prepare-'));
  context.after(() => rmSync(directory, { recursive: true, force: true }));
  const layout = localnetLayout(directory);
  mkdirSync(join(layout.home(2), 'db'), { recursive: true });
  const plan = { nodes: 2, k: 10, slotMs: 500, isLine: false };
  await assert.rejects(prepareNetwork(layout, plan), { code: 'LOCALNET_MISMATCH', message: /already holds db/ });
  assert.deepEqual(readdirSync(directory, { recursive: true }), ['node-2', 'node-2/db']);
});

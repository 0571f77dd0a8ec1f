import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeParam } from '#chain/state/params.ts';
import { encodeSnapshotChunk } from '#chain/sync/snapshot.ts';
import { SnapshotReader } from './snapshot-rows.ts';

function readParam(name: string, value: string, height = 0n): unknown[] {
  const bytes = encodeSnapshotChunk({ tree: 'params', values: [encodeParam({ name, value, height })] });
  const info = { tree: 'params', hash: new Uint8Array(32), bytes: bytes.length, rows: 1 } as const;
  return [...new SnapshotReader(5n, null).read(info, bytes)];
}

test('a parameter that its table would reject makes the snapshot invalid', () => {
  assert.equal(readParam('a'.repeat(128), '1').length, 1);
  assert.throws(() => readParam('a'.repeat(3_000), '1'), { code: 'SNAPSHOT_INVALID' });
  assert.throws(() => readParam('a', '\0'), { code: 'SNAPSHOT_INVALID' });
  assert.throws(() => readParam('a', '1', 2n ** 63n), { code: 'SNAPSHOT_INVALID' });
});

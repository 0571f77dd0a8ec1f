import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { KEPT_HASHES, RecentHashes } from './recent-hashes.ts';

test('exactly the last hashes are found, and none that differs in one byte', () => {
  const count = 3 * KEPT_HASHES;
  const hashes = createHash('shake128', { outputLength: 32 * count }).digest();
  const recent = new RecentHashes();
  const has = (hash: Uint8Array): boolean => recent.findUnknown(hash, [0]).length === 0;
  const all = Array.from({ length: count }, (_, index) => index);
  assert.equal(has(new Uint8Array(32)), false);
  for (let added = 1; added <= count; added++) {
    recent.add(hashes, added - 1);
    if (added % 30_000 !== 0) continue;
    const unknown = all.filter((index) => index >= added || index < added - KEPT_HASHES);
    assert.deepEqual(recent.findUnknown(hashes, all), unknown);
  }
  const last = Uint8Array.from(hashes.subarray(-32));
  assert.ok(has(last) && last.every((byte, at) => !has(last.with(at, byte ^ 1))));
});

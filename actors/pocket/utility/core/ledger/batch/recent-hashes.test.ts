import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { KEPT_HASHES, RecentHashes } from './recent-hashes.ts';

test('exactly the last hashes are found, and none that differs in one byte', () => {
  const count = 3 * KEPT_HASHES;
  const hashes = createHash('shake128', { outputLength: 32 * count }).digest();
  const recent = new RecentHashes();
  assert.equal(recent.has(new Uint8Array(32), 0), false);
  for (let added = 1; added <= count; added++) {
    recent.add(hashes, added - 1);
    if (added % 30_000 !== 0) continue;
    for (let index = 0; index < count; index++) {
      assert.equal(recent.has(hashes, index), index < added && index >= added - KEPT_HASHES);
    }
  }
  const last = Uint8Array.from(hashes.subarray(-32));
  assert.ok(recent.has(last, 0) && last.every((byte, at) => !recent.has(last.with(at, byte ^ 1), 0)));
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeBody, splitBody } from '#chain/blocks/body.ts';
import { joinByteList, splitByteList } from '#chain/encoding/byte-list.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { NETWORK, send, testKey } from '../../testing/fixtures.ts';
import { TransactionBatch } from '../ledger/batch/transaction-batch.ts';
import { EntryStore, SPARE_BYTES } from './entry-store.ts';

const alice = testKey(1);
/** An amount of 17 digits is no plain transfer. */
const transactions = Array.from({ length: 64 }, (_, i) => send(alice, alice.address, i % 7 ? 1n : 10n ** 16n, `${i}`));
/** Most of each batch is refused. */
const batches = Array.from({ length: 8 }, (_, number) => {
  const list = joinByteList([...transactions.slice(8 * number, 8 * number + 8), new Uint8Array(SPARE_BYTES / 4)]);
  return new TransactionBatch(splitByteList(list), NETWORK).hash();
});

test('entries read as if parsed again, and a few of them keep no large batches in memory', async () => {
  const runs = fc.array(fc.tuple(fc.nat(63), fc.nat(10)), { minLength: 10 });
  const property = fc.property(runs, (steps) => {
    const store = new EntryStore(NETWORK);
    const pending = new Map<number, number>();
    const toggle = (number: number): void => {
      const [batch, entry] = [batches[number >> 3]!, pending.get(number)];
      batch.other(number % 8);
      if (pending.delete(number)) store.remove(entry!);
      else pending.set(number, store.add(batch, number % 8));
    };
    for (const [first, count] of steps) {
      for (let number = first; number <= first + count; number++) toggle(number % 64);
      const [entries, bytes] = [[...pending.values()], [...pending.keys()].map((number) => transactions[number]!)];
      const expected = new TransactionBatch(splitBody(encodeBody(bytes)), NETWORK).hash();
      expected.decodeOthers();
      assert.deepEqual({ ...store.toBatch(entries) }, { ...expected, unseen: expected.others });
      assert.deepEqual([store.toList(entries), store.hashesOf(entries)], [joinByteList(bytes), expected.hashes]);
      assert.ok(store.heldBytes < 1.5 * SPARE_BYTES);
    }
    for (const entry of pending.values()) store.remove(entry);
    assert.equal(store.heldBytes, 0);
  });
  await fc.assert(property, { numRuns: 20 });
});

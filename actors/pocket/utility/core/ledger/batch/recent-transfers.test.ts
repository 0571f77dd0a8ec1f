import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NETWORK, send, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { joinByteList, splitByteList } from '#chain/encoding/byte-list.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { KEPT_BLOCKS, MAX_KEPT_BYTES, RecentTransfers } from './recent-transfers.ts';
import { TransactionBatch } from './transaction-batch.ts';

const [alice, bob] = [testKey(1), testKey(2)];
const transfers = Array.from({ length: 40 }, (_, i) =>
  Uint8Array.from(send(alice, bob.address, BigInt(1 + i), `${i}`)),
);

function read(transactions: readonly Uint8Array[], recent?: RecentTransfers): TransactionBatch {
  return new TransactionBatch(splitByteList(joinByteList(transactions)), NETWORK, recent).hash();
}

function contentOf(batch: TransactionBatch): unknown[] {
  const plain = [...batch.lastHeights.keys()].filter((index) => batch.isPlain(index));
  const terms = plain.map((index) => [batch.amountOf(index), batch.allowsFee(index, 9n)]);
  const { others, hashes, replayKeys, parties, lastHeights } = batch;
  return [others, hashes, replayKeys, parties, lastHeights, terms, batch.signedSlices(plain).gaps];
}

test('a batch is the same whatever was kept before, including other transfers with the same signatures', async () => {
  const changes = [
    (bytes: Uint8Array, at: number) => bytes.with(at, bytes[at]! ^ 1),
    (bytes: Uint8Array, at: number) => bytes.slice(0, at),
    // A maximum fee.
    (bytes: Uint8Array) => Uint8Array.of(...bytes, 0x38, 5),
  ];
  const run = fc
    .tuple(fc.nat(39), fc.nat(30), fc.nat(3), fc.constantFrom(...changes), fc.nat())
    .map(([first, count, changed, change, at]) =>
      transfers.slice(first, first + count).map((one, i) => (i === changed ? change(one, at % one.length) : one)),
    );
  let recalled = 0;
  const property = fc.property(fc.array(fc.array(run, { maxLength: 3 })), (batches) => {
    const recent = new RecentTransfers();
    for (const runs of batches) {
      const batch = read(runs.flat(), recent);
      assert.deepEqual(contentOf(batch), contentOf(read(runs.flat())));
      recalled += batch.count - batch.unseen.length;
      batch.keepIn(recent);
    }
  });
  await fc.assert(property, { numRuns: 100 });
  assert.ok(recalled > 1_000, `${recalled} transfers were recalled`);
});

test('transfers are recalled in any order, until they are too old or displaced', () => {
  const recent = new RecentTransfers();
  const [first, second] = [transfers.slice(0, 20), transfers.slice(20)];
  const countUnseen = () => [first, second].map((part) => read(part.toReversed(), recent).unseen.length);
  read(first).keepIn(recent);
  recent.onBlock();
  read(second).keepIn(recent);
  assert.deepEqual(countUnseen(), [0, 0]);
  for (let block = 1; block < KEPT_BLOCKS; block++) recent.onBlock();
  assert.deepEqual(countUnseen(), [20, 0]);
  const large = read([...first, new Uint8Array(MAX_KEPT_BYTES / 16)]);
  for (let i = 0; i < 16; i++) large.keepIn(recent);
  assert.deepEqual(countUnseen(), [0, 20]);
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { packBalances } from '#chain/state/balance-list.ts';
import { seededRandom } from '#runtime/random.ts';
import { finishSteps } from '#runtime/util/steps.ts';
import { DATED_BYTES, type DatedBalances, LatestBalances, withHeight } from './balance-pages.ts';
import { mergeBalances } from './merge-balances.ts';

const random = seededRandom(1n);

/** A random part of 40 addresses, which differ in their first or last byte. */
function randomBalances(height: bigint): DatedBalances {
  const share = random.fraction();
  const accounts = Array.from({ length: 40 }, (_, index) => ({
    address: Uint8Array.of(25 * (index >> 2), ...new Uint8Array(18), index),
    amount: height * BigInt(index),
  }));
  return withHeight(packBalances(accounts.filter(() => random.fraction() < share)), height);
}

test('merging changes into the batches of a checkpoint equals sorting the latest rows', () => {
  for (let round = 0; round < 300; round++) {
    const [checkpoint, changes] = [randomBalances(1n), randomBalances(2n)];
    const expected = new LatestBalances();
    expected.add(checkpoint);
    expected.add(changes);
    const batchBytes = (1 + (round % 12)) * DATED_BYTES;
    const parts: DatedBalances[] = [];
    let rest = changes;
    for (let at = 0; at < checkpoint.length; at += batchBytes) {
      const { merged, later } = mergeBalances(checkpoint.subarray(at, at + batchBytes), rest);
      parts.push(merged);
      rest = later;
    }
    assert.deepEqual(Buffer.concat([...parts, rest]), Buffer.from(finishSteps(expected.sorting())));
  }
});

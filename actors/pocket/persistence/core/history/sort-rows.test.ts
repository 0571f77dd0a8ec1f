import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '#runtime/random.ts';
import { RowSorter, sortRowsInSteps } from './sort-rows.ts';

const random = seededRandom(1n);
const sorted = (rows: readonly Uint8Array[]): Buffer => Buffer.concat(rows.toSorted(Buffer.compare));

test('sorting in steps orders the rows, also those that share a prefix', () => {
  for (let count = 0; count < 70; count++) {
    const rows = Array.from({ length: count }, () => random.bytes(8).map((byte, at) => (at < 4 ? byte & 1 : byte)));
    const steps = sortRowsInSteps(Buffer.concat(rows), 8, 4);
    let [step, pauses] = [steps.next(), 0];
    for (; !step.done; pauses++) step = steps.next();
    assert.deepEqual(Buffer.from(step.value), sorted(rows));
    assert.ok(pauses >= count / 4);
  }
});

/** Ways to choose row `n` of 32 bytes. */
const CHOICES: Readonly<Record<string, (n: number) => Uint8Array>> = {
  random: () => random.bytes(32),
  equal: () => new Uint8Array(32).fill(255),
  'one long prefix': () => random.bytes(32).fill(7, 0, 29),
  descending: (n) => Uint8Array.of(...new Uint8Array(30), ~n >> 8, ~n),
  'extreme bytes': () => random.bytes(32).map((byte) => (byte < 16 ? 255 : 0)),
  'an outlier for each bit': (n) =>
    n < 256 ? new Uint8Array(32).with(n >> 3, 1 << (n & 7)) : random.bytes(32).fill(0, 0, 30),
};

test('chosen rows are sorted with a bounded number of reads for each', (t) => {
  const { getUint32 } = DataView.prototype;
  let reads = 0;
  DataView.prototype.getUint32 = function (at, isLittleEndian) {
    reads++;
    return getUint32.call(this, at, isLittleEndian);
  };
  t.after(() => Object.assign(DataView.prototype, { getUint32 }));
  const sorter = new RowSorter();
  for (const [name, choose] of Object.entries(CHOICES)) {
    for (const count of [3_000, 0, 1, 2, 13, 300]) {
      const rows = Array.from({ length: count }, (_, n) => choose(n));
      reads = 0;
      const order = sorter.order(Buffer.concat(rows), 32);
      assert.ok(reads <= 160 * count, `${name}: ${reads} reads for ${count} rows`);
      assert.ok(
        Buffer.concat(Array.from(order, (at) => rows[at / 32]!)).equals(sorted(rows)),
        `${name}: ${count} rows`,
      );
    }
  }
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { ABSENT, fitted, KeyTable } from './key-table.ts';

const KEY_BYTES = 20;
/** Keys are read from an unaligned offset. */
const OFFSET = 3;

/** Keys differ in one word only, which moves with the number. */
function keyOf(number: number): Uint8Array {
  const bytes = new Uint8Array(OFFSET + KEY_BYTES).fill(0xee);
  new DataView(bytes.buffer).setUint32(OFFSET + 4 * (number % 5), number);
  return bytes;
}

test('a key keeps its entry until it is deleted, through growth and reuse, whatever the seed', async () => {
  const steps = fc.array(fc.tuple(fc.constantFrom('add', 'add', 'delete', 'deleteEntry'), fc.nat(60)), {
    minLength: 200,
    maxLength: 400,
  });
  const property = fc.property(fc.integer(), steps, (seed, actions) => {
    const table = new KeyTable(KEY_BYTES, 0, Int32Array.of(seed, 7));
    const model = new Map<number, number>();
    for (const [action, number] of actions) {
      const known = model.get(number);
      if (action === 'add') {
        const entry = table.add(keyOf(number), OFFSET);
        assert.ok(known === undefined ? ![...model.values()].includes(entry) : entry === known);
        assert.ok(entry < table.capacity);
        model.set(number, entry);
        continue;
      }
      if (action === 'deleteEntry' && known !== undefined) table.deleteEntry(known);
      else assert.equal(table.delete(keyOf(number), OFFSET), known ?? ABSENT);
      model.delete(number);
    }
    assert.equal(table.size, model.size);
    for (let number = 0; number <= 60; number++) {
      assert.equal(table.find(keyOf(number), OFFSET), model.get(number) ?? ABSENT);
    }
    for (const [number, entry] of model) {
      const copy = new Uint8Array(OFFSET + KEY_BYTES).fill(0xee);
      table.copyKey(entry, copy, OFFSET);
      assert.deepEqual(copy, keyOf(number));
    }
  });
  await fc.assert(property, { numRuns: 50 });
});

test('without deletions entries count up from 0, also after `clear`', () => {
  const table = new KeyTable(KEY_BYTES);
  for (const first of [0, 5_000]) {
    for (let entry = 0; entry < 5_000; entry++) assert.equal(table.add(keyOf(first + entry), OFFSET), entry);
    table.clear();
    assert.equal(table.find(keyOf(first), OFFSET), ABSENT);
  }
});

test('rows are found as if one by one, also if they repeat', async () => {
  const ROW_BYTES = 35;
  const rowsOf = (numbers: number[]): Uint8Array => {
    const rows = new Uint8Array(numbers.length * ROW_BYTES);
    for (const [row, number] of numbers.entries()) rows.set(keyOf(number).subarray(OFFSET), row * ROW_BYTES);
    return rows;
  };
  const list = fc.array(fc.nat(200), { maxLength: 200, size: 'max' });
  const property = fc.property(fc.boolean(), list, list, (hasDigests, added, wanted) => {
    const table = hasDigests ? KeyTable.ofDigests() : new KeyTable(KEY_BYTES);
    const rows = rowsOf(wanted);
    table.addRows(rowsOf(added), ROW_BYTES);
    assert.deepEqual(
      [...table.findRows(rows, ROW_BYTES)],
      wanted.map((_, row) => table.find(rows, row * ROW_BYTES)),
    );
  });
  await fc.assert(property, { numRuns: 50 });
});

test('a key is the same alone and in a buffer that changes, and a short one is padded with zeros', () => {
  const table = new KeyTable(KEY_BYTES);
  const buffer = keyOf(1);
  assert.equal(table.add(buffer, OFFSET), 0);
  assert.equal(table.find(buffer.slice(OFFSET)), 0);
  assert.equal(table.add(buffer.fill(0), OFFSET), 1);
  assert.equal(table.find(new Uint8Array()), 1);
});

test('digests that differ in any byte are different keys', () => {
  const table = KeyTable.ofDigests();
  const digests = Array.from({ length: 32 }, (_, at) => new Uint8Array(32).with(at, 1));
  for (const [entry, digest] of digests.entries()) assert.equal(table.add(digest), entry);
  table.deleteEntry(20);
  for (const [entry, digest] of digests.entries()) assert.equal(table.find(digest), entry === 20 ? ABSENT : entry);
});

test('a column grows with its values, and only when it is too short', () => {
  const column = BigUint64Array.of(1n, 2n ** 64n - 1n);
  assert.equal(fitted(column, 2), column);
  assert.deepEqual(fitted(column, 3), BigUint64Array.of(1n, 2n ** 64n - 1n, 0n));
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nearlyJson } from '#chain/testing/json-texts.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { MAX_WHOLE_LENGTH, outlineJson } from './json-outline.ts';
import { countValues, parseJson } from './json-text.ts';

const COUNT = MAX_WHOLE_LENGTH / 8;
const many = <T>(make: (i: number) => T): T[] => Array.from({ length: COUNT }, (_, i) => make(i));

test('an outline has the fields around a long list, and the ends of the list', () => {
  const transactions = many((i) => ({ nonce: i, input: { deep: 1 } }));
  const ends = [0, COUNT - 1].map((nonce) => ({ nonce, input: {} }));
  assert.deepEqual(outlineJson(JSON.stringify({ result: { transactions, number: '0x1' }, id: 7 })), {
    result: { transactions: ends, number: '0x1' },
    id: 7,
  });
});

test('an outline is small whatever the shape, and keeps the id after the result', () => {
  const wide = Object.fromEntries(many((i) => [`k${i}`, { a: [{ b: 1 }, { c: 2 }] }]));
  const deep = '[{"a":'.repeat(COUNT) + 1 + '}]'.repeat(COUNT);
  for (const result of [JSON.stringify(wide), JSON.stringify(many(() => [[], [], []])), deep]) {
    const outline = outlineJson(`{"result":${result},"id":7}`) as { id: number };
    assert.equal(outline.id, 7);
    assert.ok(countValues(JSON.stringify(outline)) < 1_000);
  }
});

test('only JSON has an outline', async () => {
  const padding = JSON.stringify('a'.repeat(MAX_WHOLE_LENGTH));
  const check = (part: string): void => {
    const text = `{"a":${part},"b":${padding}}`;
    assert.equal(outlineJson(text) === undefined, parseJson(text) === undefined);
  };
  await fc.assert(fc.property(nearlyJson, check), { numRuns: 500 });
});

test('a large log keeps its topics', () => {
  const log = { topics: ['0x1', '0x2', '0x3', '0x4'], data: '0'.repeat(MAX_WHOLE_LENGTH) };
  assert.deepEqual(outlineJson(JSON.stringify({ params: { result: log } })), { params: { result: log } });
});

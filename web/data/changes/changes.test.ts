import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fillPage } from '../lists/fill-page.ts';
import { collectCsv, toChangeRequest } from './changes.ts';

test('days are whole days in UTC, and no time after the latest block is requested', () => {
  const timesOf = (from: string, to: string) => {
    const request = toChangeRequest('', { from, to }, Date.UTC(2026, 2, 10, 12));
    return request && [request.from_time_ms, request.to_time_ms];
  };
  assert.deepEqual(timesOf('2026-03-09', '2026-03-09'), [Date.UTC(2026, 2, 9), Date.UTC(2026, 2, 10)]);
  assert.deepEqual(timesOf('0020-01-01', '2026-03-10'), [0, undefined]);
  assert.equal(timesOf('2026-03-11', ''), null);
  assert.equal(timesOf('2026-03-09', '2026-03-08'), null);
  assert.deepEqual(timesOf('x', 'y'), [Number.NaN, Number.NaN], 'the node refuses these, so they are not ignored');
});

test('short pages are joined, and a long search stops with a cursor', async () => {
  const everyThird = async ({ cursor = '0' }: { cursor?: string | undefined }) => {
    const next = Number(cursor) + 1;
    return { rows: next % 3 === 0 ? [next] : [], ...(next < 13 && { next_cursor: String(next) }) };
  };
  assert.deepEqual(await fillPage(2, undefined, everyThird), { rows: [3, 6], next_cursor: '6' });
  assert.deepEqual(await fillPage(9, undefined, everyThird), { rows: [3, 6, 9], next_cursor: '10' });
  assert.deepEqual(await fillPage(9, '10', everyThird), { rows: [12] });
});

test('an export that is too long is refused, not cut', async () => {
  async function* pages() {
    for (let page = 0; page < 101; page++) yield { changes: [] };
  }
  await assert.rejects(collectCsv(pages(), String, String), { code: 'PAGE_TOO_LARGE' });
});

test('an export reports the blocks that the node lacks, also if only its first page says so', async () => {
  async function* pages() {
    yield* [{ changes: [], pruned_below: 40 }, { changes: [] }];
  }
  assert.equal((await collectCsv(pages(), String, String)).prunedBelow, 40);
});

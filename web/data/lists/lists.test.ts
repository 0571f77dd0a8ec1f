import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FIRST, findNeighbours, formatPlace, LAST, type Place, parsePlace } from './place.ts';
import { isOlder, readBack } from './read-back.ts';
import { sliceRows } from './slice-rows.ts';
import type { CursorPage, Paging } from './source.ts';

const keys = (count: number): string[] => Array.from({ length: count }, (_, n) => String(n).padStart(4, '0'));

/** A route that reads only forwards. */
const forwards =
  (all: readonly string[]) =>
  async ({ cursor = '', per_page }: Paging): Promise<CursorPage<string>> => {
    const rest = all.filter((key) => key > cursor);
    return { rows: rest.slice(0, per_page), next_cursor: rest.length > per_page ? rest[per_page - 1] : undefined };
  };

test('a place survives the URL, and other text is the first page', () => {
  const places: Place[] = [FIRST, LAST, { side: 'after', cursor: 'a.b' }, { side: 'before', cursor: 'ibc/1' }];
  assert.deepEqual(places.map(formatPlace).map(parsePlace), places);
  for (const text of [undefined, '2', 'after.']) assert.deepEqual(parsePlace(text), FIRST);
});

test('the pages of rows in the browser meet in both directions', () => {
  const all = keys(7);
  for (const [start, direction, expected] of [
    [FIRST, 'next', [all.slice(0, 3), all.slice(3, 6), all.slice(6)]],
    [LAST, 'previous', [all.slice(4), all.slice(1, 4), all.slice(0, 1)]],
  ] as const) {
    const pages: (readonly string[])[] = [];
    for (let place: Place | undefined = start; place !== undefined;) {
      const page: CursorPage<string> = sliceRows(all, String, place, 3)!;
      pages.push(page.rows);
      place = findNeighbours(place, page.next_cursor)[direction];
    }
    assert.deepEqual(pages, expected);
  }
  assert.equal(sliceRows(all, String, { side: 'after', cursor: 'gone' }, 3), undefined);
});

test('a list that the node reads only forwards has pages before a cursor, also one whose row is gone', async () => {
  const back = (all: string[], cursor: string) =>
    readBack(forwards(all), { cursorOf: String }, { per_page: 2, cursor, reverse: true });
  const all = keys(250);
  assert.deepEqual(await back(all, '0200'), { rows: ['0200', '0199'], next_cursor: '0198' });
  assert.deepEqual(await back(all.toSpliced(99, 1), '0099'), { rows: ['0098', '0097'], next_cursor: '0096' });
  assert.deepEqual(await back(all, '0001'), { rows: ['0001', '0000'], next_cursor: undefined });
  await assert.rejects(back(keys(6_000), '5500'), { code: 'LIST_TOO_LONG' });
});

test('the cursors of a history are compared as numbers', () => {
  assert.deepEqual([isOlder('9-5', '10-0'), isOlder('9-9', '9-10'), isOlder('9-1', '9-1')], [true, true, false]);
});

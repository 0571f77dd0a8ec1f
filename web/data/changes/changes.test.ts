import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BalanceEntry } from '#api/routes/holders/balance-changes.ts';
import { fillPage } from '../lists/fill-page.ts';
import { collectCsv, toChangeRequest } from './changes.ts';

test('days are whole days in UTC, and no time after the latest block is requested', () => {
  const timesOf = (from: string, to: string) => {
    const request = toChangeRequest('', { from, to }, Date.UTC(2026, 2, 10, 12), 'poto');
    return request && [request.from_time_ms, request.to_time_ms];
  };
  assert.deepEqual(timesOf('2026-03-09', '2026-03-09'), [Date.UTC(2026, 2, 9), Date.UTC(2026, 2, 10)]);
  assert.deepEqual(timesOf('0020-01-01', '2026-03-10'), [0, undefined]);
  assert.equal(timesOf('2026-03-11', ''), null);
  assert.equal(timesOf('2026-03-09', '2026-03-08'), null);
  assert.deepEqual(timesOf('x', 'y'), [Number.NaN, Number.NaN], 'the node refuses these, so they are not ignored');
});

test('a counterparty of another chain is searched as text, and all accounts have their opening balances', () => {
  const requestOf = (counterparty: string) => toChangeRequest('', { counterparty }, 0, 'poto')!;
  for (const own of ['poto1abc', 'POTO1ABC', `0x${'AB'.repeat(20)}`])
    assert.equal(requestOf(` ${own} `).counterparty, own);
  const { counterparty, foreign_address, with_opening_balances } = requestOf('cosmos1abc');
  assert.deepEqual([counterparty, foreign_address, with_opening_balances], [undefined, 'cosmos1abc', true]);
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
  const row = { timestamp_ms: 0, memo: '' } as BalanceEntry;
  async function* pages(count: number, rows: number) {
    for (let page = 0; page < count; page++) yield { changes: Array<BalanceEntry>(rows).fill(row) };
  }
  assert.equal((await collectCsv(pages(101, 1), String, String)).lines.length, 102);
  for (const long of [pages(1_001, 0), pages(1, 250_001)])
    await assert.rejects(collectCsv(long, String, String), { code: 'PAGE_TOO_LARGE' });
});

test('an export reports the blocks that the node lacks, also if only its first page says so', async () => {
  async function* pages() {
    yield* [{ changes: [], pruned_below: 40 }, { changes: [] }];
  }
  assert.equal((await collectCsv(pages(), String, String)).prunedBelow, 40);
});

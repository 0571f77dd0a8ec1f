import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ChangePage, followChanges, isRewardDay, loadChanges } from './change-rows.ts';
import type { ChangeRequest } from './changes.ts';

/** A node whose blocks pay a reward of 1, ten to a day. Every seventh has a transfer. A page passes four blocks. */
function fakeNode(tip: number) {
  const node = {
    tip,
    requests: 0,
    async read({ cursor, sort }: ChangeRequest) {
      node.requests++;
      const at = cursor === undefined ? undefined : Number.parseInt(cursor, 10);
      if (at !== undefined && at > node.tip) throw new Error('BLOCK_NOT_FOUND');
      const all = Array.from({ length: node.tip }, (_, n) => n + 1);
      const rest = sort === 'asc' ? all.slice(at) : all.slice(0, at && at - 1).reverse();
      const rows = rest.slice(0, 4).map((height) => ({ height, timestamp_ms: height * 8_640_000, amount: '1' }));
      return {
        changes: rows.filter(({ height }) => height % 7 === 0),
        reward_days: rows.map((row) => ({ ...row, first_height: row.height, count: 1, address: 'a' })),
        to_height: node.tip,
        ...(rest.length > 4 && { next_cursor: `${rest[3]}-0-0` }),
      } as never;
    },
  };
  return node;
}

const show = ({ rows }: ChangePage) =>
  rows.map((row) => (isRewardDay(row) ? `${row.first_height}-${row.height}:${row.amount}` : row.height)).join(' ');

test("a day's rewards are one row across requests, at their latest block", async () => {
  const { read } = fakeNode(21);
  assert.equal(show(await loadChanges(read, {}, 25)), '20-21:2 21 10-19:10 14 1-9:9 7');
  assert.equal(show(await loadChanges(read, { sort: 'asc' }, 25)), '7 1-9:9 14 10-19:10 21 20-21:2');
});

test('a refresh reads only new blocks, and starts again after a rollback or a long pause', async () => {
  const node = fakeNode(18);
  const load = followChanges(node.read, 'a', 25);
  await load();
  [node.tip, node.requests] = [21, 0];
  assert.deepEqual([show(await load()), node.requests], ['20-21:2 21 10-19:10 14 1-9:9 7', 1]);
  node.tip = 8;
  assert.equal(show(await load()), '1-8:8 7');
  node.tip = 205;
  assert.match(show(await load()), /^200-205:6 203 /);
});

import assert from 'node:assert/strict';
import type { TestNode } from './node.ts';

/**
 * Fails unless the cursors of a list lead to each of its items once, forwards and in reverse, and each cursor divides
 * the list at the same place in both directions.
 * @param name follows `/v1/query/`
 * @param field holds the items. There must be some, and at most 100
 */
export async function assertCursorsWork(node: TestNode, name: string, field: string, request: object = {}) {
  const read = (paging: object) => node.query(name, { ...request, per_page: 100, ...paging });
  const all: unknown[] = (await read({}))[field];
  assert.ok(all.length > 0, `${name} has items`);
  const per_page = Math.ceil(all.length / 4);
  for (const reverse of [false, true]) {
    const found: unknown[] = [];
    let cursor: string | undefined;
    do {
      const behind = cursor === undefined ? [] : (await read({ cursor, reverse: !reverse }))[field];
      assert.deepEqual(behind, found.toReversed(), `${name} behind ${cursor}`);
      const page = await read({ per_page, cursor, reverse });
      found.push(...page[field]);
      cursor = page.next_cursor;
    } while (cursor !== undefined);
    assert.deepEqual(found, reverse ? all.toReversed() : all, name);
  }
}

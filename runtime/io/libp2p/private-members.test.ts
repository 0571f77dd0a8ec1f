import assert from 'node:assert/strict';
import { test } from 'node:test';
import { privateMembers } from './private-members.ts';

test('a private member that is missing or has another type is named with its library', () => {
  const open = (target: object) => privateMembers<{ size: number }>('maps', target, { size: 'number' });
  assert.equal(open(new Map()).size, 0);
  for (const target of [{}, { size: () => 0 }]) assert.throws(() => open(target), /maps has the private number size/);
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { selectForwarders } from './forwarders.ts';

const near = { wants: new Set<string>() };
const far = { wants: new Set(['leader']) };

test('a vote also takes longer routes, since peers on the short ones may be dishonest or may not forward', () => {
  const peers = [near, near, near, far];
  assert.deepEqual(selectForwarders(peers, 'leader', false), peers);
});

test('a large proposal goes to a few peers that are connected to the recipient', () => {
  assert.deepEqual(selectForwarders([far, near, near, near, near], 'leader', true), [near, near, near]);
  assert.deepEqual(selectForwarders([far], 'leader', true), []);
});

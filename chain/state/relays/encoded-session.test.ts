import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromEncodedSession, toEncodedSession } from './encoded-session.ts';

const session = (seed: number) => ({
  height: 5n,
  number: 2n,
  blocks: 4n,
  seed: new Uint8Array(32).fill(seed),
  proofSeed: new Uint8Array(),
  params: [{ name: 'blocks_per_session', value: '4' }],
});

test('a session is decoded once, and another branch gets its own session of that height', () => {
  const first = fromEncodedSession(toEncodedSession(session(1)));
  assert.deepEqual(first, session(1));
  assert.equal(fromEncodedSession(toEncodedSession(session(1))), first);
  assert.deepEqual(fromEncodedSession(toEncodedSession(session(2))), session(2));
  assert.deepEqual(fromEncodedSession(toEncodedSession(session(1))), session(1));
});

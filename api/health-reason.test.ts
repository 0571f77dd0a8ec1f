import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { hasReason, parseReason, renderReason } from './health-reason.ts';

test('a rendered reason parses to the same data, whatever its detail says', async () => {
  const fragment = fc.constantFrom(':', ': ', ' ', '\n', 'signer: ', 'NO_QUORUM', 'é');
  const reason = fc.record({
    part: fc.oneof(fc.constantFrom('route', 'clock', 'halt'), fc.stringMatching(/^[a-z][a-z0-9_-]*$/)),
    code: fc.oneof(fc.constantFrom('NO_BLOCK_FOR', 'RESTING'), fc.stringMatching(/^[A-Z0-9_]+$/)),
    detail: fc.array(fc.oneof(fragment, fc.string())).map((fragments) => fragments.join('')),
  });
  await fc.assert(
    fc.property(reason, (one) => assert.deepEqual(parseReason(renderReason(one)), { ...one })),
    { numRuns: 1_000 },
  );
});

test('text of an unknown form has no part and no code', () => {
  for (const text of ['', 'signer', 'signer:', 'it does not run: NO_QUORUM'])
    assert.deepEqual(parseReason(text), { part: '', code: '', detail: text });
});

test('a code or a part that a detail quotes does not match', () => {
  const texts = ['halt: ROUNDS_FAIL: signer: SYNCING', 'signer-watch: ENDED'];
  const wanted = [{ part: 'signer' }, { code: 'SYNCING' }, { part: 'halt', code: 'ENDED' }, { code: 'ENDED' }];
  assert.deepEqual(
    wanted.map((one) => hasReason(texts, one)),
    [false, false, false, true],
  );
});

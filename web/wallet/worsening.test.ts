import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { HazardCode } from '#sdk/client/review/types.ts';
import { findWorsening } from './worsening.ts';

const termsOf = (total: bigint, balanceAfter: bigint, codes: HazardCode[] = [], caution?: string) => ({
  dryRun: { cost: { total }, balanceAfter },
  hazards: codes.map((code) => ({ code })),
  caution,
});

test('a review must be read again only if something has become worse', () => {
  const since = (...latest: Parameters<typeof termsOf>) =>
    findWorsening(termsOf(10n, 100n, ['ADDRESS_UNKNOWN']), termsOf(...latest));
  assert.deepEqual([since(10n, 100n, ['ADDRESS_UNKNOWN']), since(9n, 101n)], [null, null]);
  assert.match(since(11n, 99n)!, /fee/);
  assert.match(since(10n, 99n)!, /balance/);
  assert.match(since(10n, 100n, ['DELEGATOR_STRANDED'])!, /warning/);
  assert.match(since(10n, 100n, [], 'It could halt the chain.')!, /warning/);
});

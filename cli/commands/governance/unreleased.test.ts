import assert from 'node:assert/strict';
import { test } from 'node:test';
import { requireSafeActivation } from './unreleased.ts';

/** A node whose chain makes a block every ten seconds. */
const client = {
  call: async (_route: unknown, { height }: { height: number }) => ({
    block: { block_header: { timestamp: new Date(height * 10_000).toISOString() } },
  }),
} as never;

test('what the node lacks can activate within a day only if that is confirmed', async () => {
  const activate = (height: bigint, isConfirmed: boolean, tip = 100) =>
    requireSafeActivation(client, { lacking: 'the feature burn_fee', height, tip }, isConfirmed);
  await assert.rejects(activate(8_739n, false), { code: 'USAGE', message: /burn_fee.*--unreleased/ });
  await activate(8_740n, false);
  await activate(120n, true);
  await assert.rejects(activate(9_000n, false, 2), { code: 'USAGE' }, 'a young chain is taken to be fast');
});

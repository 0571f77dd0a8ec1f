import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findExistingLink } from './existing-link.ts';
import { completeLink } from './linker.ts';
import { LedgerChain } from './testing/ledger-chain.ts';
import { QUIET, twoChains, UNLINKED } from './testing/linked-chains.ts';

test('an open channel is found from either side, but not one to another chain or to a namesake', async () => {
  const chains = twoChains();
  const { a, b, clock } = chains;
  const namesake = new LedgerChain('b', clock);
  await completeLink(UNLINKED, { get: (name) => (name === a.name ? a : namesake) }, QUIET);
  assert.equal(await findExistingLink(a, b), null);
  const link = await completeLink(UNLINKED, chains, QUIET);
  assert.deepEqual([link.a.channel, link.b.channel], ['channel-1', 'channel-0']);
  assert.deepEqual(await findExistingLink(a, b), link);
  assert.deepEqual(await findExistingLink(b, a), { a: link.b, b: link.a });
  assert.equal(await findExistingLink(a, new LedgerChain('c', clock)), null);
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CborReader } from '#actors/byron/chain/cbor-reader.ts';
import { readGenesis } from '#actors/byron/chain/genesis.ts';
import { readProposal } from '#actors/byron/chain/governance.ts';
import { delegateOf, genesisText, MAGIC, proposal } from '#actors/byron/chain/testing/fixtures.ts';
import { initialUpdateState, registerProposal } from './updates.ts';

test('a no-op proposal is rejected, except for two historical ones on a test network', () => {
  const { parameters } = readGenesis(genesisText());
  const updates = { ...initialUpdateState(parameters), applications: { test: 1 } };
  const { bytes, hash } = proposal(delegateOf(0), [0, 0, 0], parameters.maxTxSize);
  const nothing = readProposal(new CborReader(bytes));
  const offer = (magic: number, slot: bigint) =>
    registerProposal(updates, nothing, hash, { magic, slot }, true).proposals;
  const staging = 633_343_913;
  for (const slot of [969_188n, 1_915_231n]) {
    assert.equal(offer(staging, slot).length, 1);
    assert.throws(() => offer(MAGIC, slot), { code: 'BYRON_PROPOSAL' });
    assert.throws(() => offer(staging, slot + 1n), { code: 'BYRON_PROPOSAL' });
  }
});

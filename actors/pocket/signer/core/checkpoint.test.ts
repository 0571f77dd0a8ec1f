import assert from 'node:assert/strict';
import { test } from 'node:test';
import { STEP_PRECOMMIT } from '#chain/consensus/consensus.ts';
import { shownHeader, testCheckpoint } from '#chain/ibc/testing/checkpoints.ts';
import { TEST_NETWORK, testHeaders, testValidators } from '#chain/testing/fixtures.ts';
import type { ShownHeader } from '../protocol.ts';
import { decidedCheckpoint } from './checkpoint.ts';
import { applyValidatorChange, genesisVoters } from './voters.ts';

const all = testValidators(8);
const [old, next] = [all.slice(0, 4), all.slice(4)];
const headers = testHeaders(3, (height) => (height <= 2n ? old : next));
const [first, change, third] = [headers[0]!, headers[1]!, headers[2]!];
const genesis = genesisVoters(old);
const signBytes = (shown: ShownHeader, voters = genesis) => decidedCheckpoint(voters, TEST_NETWORK, shown).signBytes;

test('the signer builds the checkpoint of a decided header, before and after a change of the set', () => {
  const changed = applyValidatorChange(genesis, TEST_NETWORK, shownHeader(change, old, next));
  for (const voters of [genesis, changed]) {
    assert.deepEqual(signBytes(shownHeader(first, old.slice(1)), voters), testCheckpoint(first, old).signBytes);
    assert.deepEqual(signBytes(shownHeader(change, old, next), voters), testCheckpoint(change, old, next).signBytes);
  }
  assert.deepEqual(signBytes(shownHeader(third, next), changed), testCheckpoint(third, next).signBytes);
});

test('a node cannot name another next set for a header that changes nothing', () => {
  assert.deepEqual(signBytes(shownHeader(first, old, next)), testCheckpoint(first, old).signBytes);
});

test('the signer refuses a checkpoint of anything but a header that its verified set has committed', () => {
  const refuse = (shown: ShownHeader, code: string) => assert.throws(() => signBytes(shown), { code });
  const { commitQc } = shownHeader(first, old);
  refuse({ ...shownHeader({ ...first, stateHash: third.stateHash }, old), commitQc }, 'LIGHT_QC_FOREIGN');
  refuse(shownHeader(first, old, [], STEP_PRECOMMIT), 'LIGHT_QC_FOREIGN');
  refuse(shownHeader(first, old.slice(2)), 'QC_TOO_FEW_SIGNERS');
  refuse(shownHeader(first, next), 'QC_UNKNOWN_SIGNER');
  const forgers = old.map((one) => ({ ...one, seed: next[0]!.seed }));
  refuse(shownHeader(first, forgers), 'QC_SIGNATURE_INVALID');
  refuse(shownHeader({ ...first, networkId: 'other' }, old), 'LIGHT_HEADER_INVALID');
  refuse(shownHeader(third, next), 'LIGHT_SET_CHANGED');
  refuse(shownHeader(change, old, next.slice(1)), 'SIGNER_VOTERS_FOREIGN');
  refuse(shownHeader(change, old), 'VALIDATORS_INVALID');
  refuse({ ...shownHeader(first, old), header: Uint8Array.of(1, 2) }, 'HEADER_MALFORMED');
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import {
  type ConsensusMessage,
  encodeConsensusMessage,
  MESSAGE_VOTE,
  STEP_COMMIT,
  STEP_PREPARE,
} from '#chain/consensus/consensus.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { testMessage } from '#chain/testing/fixtures.ts';
import { enterHeight } from '../core/voting/pacemaker.ts';
import {
  entered,
  GENESIS,
  Harness,
  leader,
  message,
  NOW_MS,
  next,
  other,
  replica,
  seeds,
  set,
} from '../testing/four-validators.ts';
import { validateMessage } from './inbound.ts';

function verdictOf({ state }: Harness, sent: ConsensusMessage, from = sent.address): string {
  const verdict = validateMessage(state, from, encodeConsensusMessage(sent), NOW_MS);
  return 'reason' in verdict ? verdict.reason : verdict.kind;
}

test('only an exact repeat of a counted NEWROUND skips the signature check', () => {
  const node = new Harness(replica!);
  const counted = entered(next);
  node.take(counted);
  assert.deepEqual([verdictOf(node, counted), verdictOf(node, entered(leader))], ['repeat', 'valid']);
  for (const change of [
    { type: MESSAGE_VOTE, step: STEP_PREPARE, blockHash: GENESIS },
    { height: 2n },
    { round: 1 },
    { address: leader },
    { signature: entered(leader).signature },
  ]) {
    assert.equal(verdictOf(node, { ...counted, ...change }), 'CONSENSUS_SIGNATURE_INVALID', inspect(change));
  }
});

test("a validator's genuine vote on another network is ignored", () => {
  const foreign = testMessage({ address: next, seed: seeds.get(toHex(next))! }, { networkId: 'other' });
  assert.equal(verdictOf(new Harness(replica!), foreign), 'other_network');
});

test('a vote is verified against the set of its height, unless no header could use it', () => {
  const node = new Harness(replica!);
  enterHeight(node.state, { ...node.state.tip, height: 3n, validators: set.list.slice(0, 3) });
  const verdictAt = (height: bigint) =>
    verdictOf(node, message({ from: other, type: MESSAGE_VOTE, step: STEP_COMMIT, height, blockHash: GENESIS }));
  assert.deepEqual([1n, 2n, 3n, 4n].map(verdictAt), ['stale', 'valid', 'valid', 'CONSENSUS_SIGNER_UNKNOWN']);
});

test('a forwarded message of a connected author is ignored', () => {
  const node = new Harness(replica!);
  assert.equal(verdictOf(node, entered(next), leader), 'valid');
  node.input({ kind: 'peers', addresses: [next] });
  assert.equal(verdictOf(node, entered(next), leader), 'copy');
});

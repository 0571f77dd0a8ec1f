import assert from 'node:assert/strict';
import { test } from 'node:test';
import { STEP_COMMIT, STEP_DECIDE, STEP_PRECOMMIT, STEP_PREPARE } from '#chain/consensus/consensus.ts';
import {
  block,
  certificate,
  Harness,
  leader,
  message,
  other,
  prepare,
  replica,
  set,
} from '../../testing/four-validators.ts';

const first = block();

const firstQc = certificate(STEP_COMMIT, first.hash);
const child = { height: 2n, parentHash: first.hash, quorumCertificate: firstQc };
const second = block(child);
const secondQc = certificate(STEP_COMMIT, second.hash, 0, 3, 2n);

function proposeSecond({ bytes, hash }: typeof second, from = leader) {
  return message({ from, height: 2n, step: STEP_PREPARE, block: bytes, blockHash: hash, justify: firstQc });
}

/** A validator that knows that two blocks are decided, has neither, and gets no response from any peer. */
function behind(): Harness {
  const node = new Harness(replica!);
  node.take(message({ height: 2n, step: STEP_DECIDE, blockHash: second.hash, justify: secondQc }));
  return node;
}

test('a validator that is behind commits the certified proposal, and no other block of that height', () => {
  const node = behind();
  const rival = block(child, [Uint8Array.of(1)]);
  node.take(
    proposeSecond(rival, other),
    proposeSecond({ ...rival, hash: second.hash }, other),
    proposeSecond(second),
    prepare(first),
  );
  const executed = node.asks.flatMap((ask) => (ask.kind === 'execute' ? [ask.block] : []));
  assert.deepEqual(executed, [first.bytes, second.bytes]);
  assert.deepEqual([node.state.height, node.state.catchup, node.votes(STEP_PREPARE)], [3n, null, []]);
});

test('a kept certificate decides nothing if its signers are no quorum of the set of its own height', () => {
  const node = behind();
  node.nextValidators = set.list.map((one, index) => ({ ...one, power: index === 3 ? 100n : 1n }));
  node.take(proposeSecond(second), prepare(first));
  assert.deepEqual([node.state.height, node.state.decided], [2n, null]);
});

test("a flood of proposals displaces only its author's", () => {
  const node = behind();
  node.take(proposeSecond(second));
  for (let count = 0; count < 20; count++) {
    node.take(proposeSecond(block(child, [Uint8Array.of(count)]), other));
    node.tick();
  }
  assert.equal(node.state.catchup?.blocks.length, 16);
  node.take(prepare(first));
  assert.equal(node.state.height, 3n);
});

test('neither an oversized block nor a QC of an earlier step is kept', () => {
  const node = behind();
  const justify = certificate(STEP_PREPARE, second.hash, 0, 3, 3n);
  node.take(
    proposeSecond({ ...second, bytes: new Uint8Array(node.state.settings.maxBlockBytes + 1) }),
    message({ height: 3n, step: STEP_PRECOMMIT, blockHash: second.hash, justify }),
  );
  const { blocks, commitQcs } = node.state.catchup!;
  assert.deepEqual([blocks.length, commitQcs.has(3n)], [0, false]);
});

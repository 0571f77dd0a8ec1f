import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UNSIGNED_STATE } from '#actors/pocket/signer/core/rules.ts';
import { MESSAGE_VOTE, STEP_NEWROUND, STEP_PRECOMMIT, STEP_PREPARE } from '#chain/consensus/consensus.ts';
import {
  block,
  certified,
  entered,
  Harness,
  leader,
  NOW_MS,
  next,
  other,
  prepare,
  replica,
  vote,
} from '../../testing/four-validators.ts';
import { recover } from '../recovery.ts';
import { saveState } from '../saved-state.ts';

const proposed = block();

/** A replica that has signed its PREPARE vote, and still executes the block. */
function executing(): Harness {
  const node = new Harness(replica!);
  node.delayed.add('execute');
  node.take(prepare(proposed));
  assert.equal(countSigned(node), 1);
  return node;
}

function countSigned({ asks }: Harness): number {
  const requests = asks.flatMap((ask) => (ask.kind === 'sign' ? ask.request : []));
  return requests.filter(({ type, step }) => type === MESSAGE_VOTE && step === STEP_PREPARE).length;
}

test('a vote is signed during the execution, and neither sent nor repeated before the block is saved', () => {
  const node = executing();
  node.take(prepare(proposed));
  node.tick();
  node.input({ kind: 'rebound' });
  assert.deepEqual(node.votes(STEP_PREPARE), []);
  node.respond('execute');
  assert.deepEqual(node.votes(STEP_PREPARE), [vote(replica!, STEP_PREPARE, proposed.hash)]);
  assert.equal(countSigned(node), 1);
});

test('the vote for an invalid block is never sent, and the next round gets its own', () => {
  const node = executing();
  node.execute = () => 'BLOCK_INVALID';
  node.respond('execute');
  assert.equal(node.state.view.round, 1);
  node.execute = () => null;
  const second = block({ proposerAddress: next });
  node.take(prepare(second, 1));
  assert.deepEqual(node.votes(STEP_PREPARE), [vote(replica!, STEP_PREPARE, second.hash, 1)]);
});

test('a replica that is overtaken by the prepareQC sends only its next vote', () => {
  const node = executing();
  node.take(certified(STEP_PRECOMMIT, proposed.hash));
  assert.deepEqual(node.votes(STEP_PRECOMMIT), []);
  node.respond('execute');
  assert.deepEqual([node.votes(STEP_PREPARE).length, node.votes(STEP_PRECOMMIT).length], [0, 1]);
});

test("a leader's own vote completes the QC only once it has saved its block", () => {
  const node = new Harness(leader);
  node.delayed.add('save');
  node.take(entered(replica!), entered(other!));
  node.take(vote(replica!, STEP_PREPARE, proposed.hash), vote(other!, STEP_PREPARE, proposed.hash));
  assert.deepEqual([countSigned(node), node.proposals(STEP_PRECOMMIT).length], [1, 0]);
  node.respond('save');
  assert.deepEqual([countSigned(node), node.proposals(STEP_PRECOMMIT).length], [1, 1]);
});

test("after a restart, an unsent vote matches the signer's record, and exposes one that lacks it", () => {
  const restart = (step: number) => {
    const { state } = executing();
    const start = { ...state, record: { ...UNSIGNED_STATE, height: 1n, step } };
    const outcome = recover(start, { memory: saveState(state), inputs: [] }, NOW_MS);
    assert.ok('effects' in outcome, 'the round continues');
    assert.ok(!outcome.effects.some((one) => one.kind === 'send' && one.message.type === MESSAGE_VOTE));
    return outcome.effects.some(({ kind }) => kind === 'recognize');
  };
  assert.deepEqual([restart(STEP_PREPARE), restart(STEP_NEWROUND)], [false, true]);
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type ConsensusMessage,
  MESSAGE_VOTE,
  STEP_COMMIT,
  STEP_DECIDE,
  STEP_NEWROUND,
  STEP_PRECOMMIT,
  STEP_PREPARE,
} from '#chain/consensus/consensus.ts';
import {
  block,
  certificate,
  certified,
  entered,
  GENESIS,
  Harness,
  message,
  next,
  other,
  prepare,
  replica,
  timeoutFor,
  vote,
} from '../../testing/four-validators.ts';
import { enterView } from '../voting/pacemaker.ts';
import type { ReceivedMessage } from './forwarding-state.ts';

const first = block();
const firstQc = certificate(STEP_COMMIT, first.hash);
const voteIn = (height: bigint, round: number) =>
  message({ type: MESSAGE_VOTE, step: STEP_PREPARE, height, round, blockHash: first.hash });
const forwarded = (sent: ConsensusMessage): ReceivedMessage => ({ ...sent, via: other! });
const bufferOf = ({ state }: Harness) => [...state.buffer.values()].flatMap((messages) => [...messages.values()]);

/** Larger than the harness allows, and otherwise valid. */
const oversized = block({}, Array(101).fill(new Uint8Array(10_000)));

const DROPPED: [string, string, ConsensusMessage][] = [
  ["a vote with this node's key", 'own_key', vote(replica!, STEP_PREPARE, first.hash, 1)],
  ['a vote of an earlier round', 'old_round', voteIn(1n, 0)],
  ['a vote two heights ahead', 'ahead_unproven', voteIn(3n, 0)],
  ['an early proposal of a replica', 'not_leader', message({ ...prepare(first), height: 2n })],
  ['a forwarded block that is too large', 'relay_altered', forwarded(prepare(oversized, 1))],
  ['a swapped timeout certificate', 'relay_altered', forwarded({ ...prepare(first, 1), timeout: timeoutFor(2) })],
];
for (const [what, reason, sent] of DROPPED) {
  test(`a message is dropped, and the round goes on: ${what}`, () => {
    const node = new Harness(replica!);
    enterView(node.state, 1, 'timeout');
    node.take(sent);
    const { round, votes } = node.state.view;
    assert.deepEqual([node.reasons(), bufferOf(node), votes.size, round], [[reason], [], 0, 1]);
  });
}

test('a buffered vote waits for its view, counts in no other, and gives way only to a newer one', () => {
  for (const [height, round, isKept] of [
    [1n, 1, false],
    [1n, 3, true],
    [2n, 2, true],
  ] as const) {
    const node = new Harness(replica!);
    node.take(voteIn(height, round), voteIn(1n, 1));
    enterView(node.state, 2, 'timeout');
    node.tick();
    assert.deepEqual([bufferOf(node), node.state.view.votes.size], [isKept ? [voteIn(height, round)] : [], 0]);
  }
});

const WITHOUT_EFFECT: Record<string, ConsensusMessage> = {
  'a timeout certificate of another round': { ...prepare(first, 2), timeout: timeoutFor(1) },
  'a QC of a later round at another height': entered(next, 2, certificate(STEP_PREPARE, first.hash, 1, 3, 2n)),
  'a later height with a QC that decides nothing': message({
    step: STEP_NEWROUND,
    height: 2n,
    justify: certificate(STEP_PRECOMMIT, first.hash),
  }),
};
for (const [what, sent] of Object.entries(WITHOUT_EFFECT)) {
  test(`a validator stays in its view: ${what}`, () => {
    const node = new Harness(replica!);
    node.take(sent);
    const { view, decided, catchup } = node.state;
    assert.deepEqual([view.round, decided, catchup], [0, null, null]);
  });
}

test('a decided height takes no further proposal and no further round', () => {
  const node = new Harness(replica!);
  node.take(certified(STEP_DECIDE, GENESIS), certified(STEP_PRECOMMIT, GENESIS), prepare(first, 1));
  assert.deepEqual([node.state.view.proposals.size, node.state.view.round], [0, 0]);
});

test('a block that was forwarded early is checked at its own height, and a false one costs the leader no round', () => {
  const node = new Harness(replica!);
  const early = { from: next, step: STEP_PREPARE, height: 2n, block: first.bytes, blockHash: GENESIS };
  node.take(forwarded(message({ ...early, justify: firstQc })));
  assert.deepEqual(node.accused, []);
  const [id] = [...node.state.asks].find(([, { kind }]) => kind === 'fetchBlock')!;
  node.input({ kind: 'block', id, block: first.bytes });
  assert.deepEqual([node.state.height, node.state.view.round, node.accused], [2n, 0, [other]]);
});

test('after one false block, a forwarding peer has no other checked at that height', () => {
  const node = new Harness(replica!);
  node.take(forwarded(prepare({ ...first, bytes: Uint8Array.of(1) })), forwarded(prepare(first)));
  assert.deepEqual(node.reasons(), ['relay_altered', 'relay_altered']);
});

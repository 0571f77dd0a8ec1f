import assert from 'node:assert/strict';
import { test } from 'node:test';
import { UNSIGNED_STATE } from '#actors/pocket/signer/core/rules.ts';
import { type ConsensusMessage, STEP_NEWROUND, STEP_PRECOMMIT, STEP_PREPARE } from '#chain/consensus/consensus.ts';
import { toHex } from '#chain/encoding/hex.ts';
import {
  block,
  certificate,
  certified,
  entered,
  Harness,
  leader,
  message,
  NOW_MS,
  next,
  other,
  prepare,
  replica,
  vote,
} from '../../testing/four-validators.ts';
import { recover } from '../recovery.ts';
import { saveState } from '../saved-state.ts';
import type { State } from '../state.ts';
import { forwardMessage, isRedundant } from './forwarding.ts';
import type { ReceivedMessage } from './forwarding-state.ts';
import { isStale } from './inbox.ts';

/** A message of another author, forwarded by `other`. */
const forwarded = (original: ConsensusMessage): ReceivedMessage => ({ ...original, via: other! });

function wantedBy(...authors: Uint8Array[]): Harness {
  const node = new Harness(replica!);
  node.input({ kind: 'wanted', addresses: authors });
  return node;
}

test('a message that no peer wants is not forwarded and uses no memory', () => {
  const node = wantedBy(next);
  node.take(prepare(block()), vote(other!, STEP_PREPARE, block().hash));
  assert.deepEqual(node.forwarded, []);
  assert.equal(node.state.forwarding.taken.size, 0);
});

test('a wanted message is forwarded once whichever peer delivers it, and again when it is resent', () => {
  const node = wantedBy(leader);
  const original = prepare(block());
  node.take(original);
  assert.deepEqual(node.forwarded, [{ message: original, from: leader }]);
  assert.ok(isRedundant(node.state, forwarded(original), NOW_MS + 10), 'a copy by another way');
  assert.ok(!isRedundant(node.state, original, NOW_MS + node.state.settings.resendMs), 'a real resend');
});

test('a node one round ahead forwards a NEWROUND for the previous round, but not one that its author has superseded', () => {
  const node = new Harness(replica!, { height: 1n, round: 2, step: STEP_NEWROUND });
  const original = message({ step: STEP_NEWROUND, round: 1 });
  assert.ok(isStale(node.state, original), 'nobody wants it');
  node.input({ kind: 'wanted', addresses: [leader] });
  assert.ok(!isStale(node.state, original));
  node.take(original);
  assert.deepEqual(node.forwarded, [{ message: original, from: leader }]);
  assert.ok(isStale(node.state, message({ step: STEP_NEWROUND, round: 0 })));
});

test('forwarded votes are counted, and forwarded proposals are voted on', () => {
  const node = wantedBy();
  node.take(forwarded(prepare(block())));
  assert.equal(node.votes(STEP_PREPARE).length, 1);
  assert.deepEqual(node.accused, []);
});

test('forwarded copies are ignored if their author is directly connected', () => {
  const node = wantedBy();
  const original = forwarded(message({ step: STEP_NEWROUND }));
  assert.ok(!isRedundant(node.state, original, NOW_MS));
  node.input({ kind: 'peers', addresses: [leader] });
  assert.ok(isRedundant(node.state, original, NOW_MS));
});

const ALTERED: Record<string, (original: ConsensusMessage) => ConsensusMessage> = {
  'the body of the block': (original) => ({ ...original, block: block({}, [Uint8Array.of(1)]).bytes }),
  'a block that is none': (original) => ({ ...original, block: Uint8Array.of(1) }),
  'a proof where leaders take turns': (original) => ({ ...original, proof: new Uint8Array(80) }),
};
for (const [what, alter] of Object.entries(ALTERED)) {
  test(`a forwarder that alters ${what} is blamed, not the author`, () => {
    const node = wantedBy(leader);
    const original = prepare(block());
    node.take(forwarded(alter(original)));
    assert.deepEqual(node.accused, [other]);
    assert.deepEqual(node.forwarded, []);
    assert.equal(node.state.view.round, 0, 'the round goes on');
    // The copy that comes directly from the author is still accepted.
    node.take(original);
    assert.equal(node.votes(STEP_PREPARE).length, 1);
  });
}

test('an invalid timeout certificate is blamed on the peer that delivers it', () => {
  const node = wantedBy();
  const original = prepare(block({ proposerAddress: next }), 1);
  const timeout = Uint8Array.from(original.timeout!);
  timeout[timeout.length - 1]! ^= 1;
  node.take(forwarded({ ...original, timeout }));
  assert.deepEqual(node.accused, [other]);
  assert.equal(node.state.view.round, 0);
  assert.ok(!node.state.forgers.has(toHex(next)));
  node.take(original);
  assert.equal(node.state.view.round, 1);
});

test('a flood from one author is not forwarded in full', () => {
  const node = wantedBy(other!);
  for (let round = 0; round < 200; round++) node.take(entered(other!, round));
  const { length } = node.forwarded;
  assert.ok(length > 0 && length < 100, `${length} forwarded`);
  node.tick();
  node.take(entered(other!, 200));
  assert.equal(node.forwarded.length, length + 1);
});

test('a forged body for a known block is detected before it is forwarded', () => {
  const node = wantedBy(next);
  const known = block();
  node.take(prepare(known));
  const again = prepare(known, 1, certificate(STEP_PREPARE, known.hash));
  node.take(forwarded({ ...again, block: Uint8Array.of(1) }));
  assert.deepEqual(node.accused, [other]);
  assert.deepEqual(node.forwarded, []);
  node.take(again);
  assert.equal(node.forwarded.length, 1);
});

test('a peer that altered a message cannot get other messages marked as already seen', () => {
  const node = wantedBy(leader);
  const known = block();
  const original = prepare(known);
  node.take(forwarded({ ...original, block: Uint8Array.of(1) }), original);
  const precommit = certified(STEP_PRECOMMIT, known.hash);
  node.take(forwarded(precommit));
  const copy = { ...precommit, via: next };
  assert.ok(!isRedundant(node.state, copy, NOW_MS));
  node.take(copy);
  assert.equal(node.votes(STEP_PRECOMMIT).length, 1);
});

test('with leader election by lottery, a forwarded message that lacks its proof is rejected', () => {
  const { state } = wantedBy(leader);
  const drawing: State = { ...state, settings: { ...state.settings, election: 'sortition' } };
  const bare = forwarded(message({ step: STEP_NEWROUND }));
  assert.equal(forwardMessage(drawing, bare), false);
  assert.ok(!isRedundant(drawing, bare, NOW_MS));
});

test('messages from a continuously active author are forwarded in every view', () => {
  const node = wantedBy(other!);
  for (let round = 0; round < 200; round++) {
    node.take(entered(other!, round), entered(next, round));
  }
  assert.equal(node.forwarded.length, 200);
});

test('journal replay forwards the same messages as the previous run, and so restores the same known blocks', () => {
  const node = wantedBy(other!);
  const { settings, rules, tip, nextNumber: number } = node.state;
  const memory = structuredClone(saveState(node.state));
  const { bytes, hash } = block({ proposerAddress: other! });
  const original = message({ from: other!, step: STEP_PREPARE, block: bytes, blockHash: hash });
  const inputs = [{ nowMs: NOW_MS, number, input: { kind: 'message', message: original } as const }];
  node.take(original);
  const start = { settings, rules, tip, record: UNSIGNED_STATE, manual: false, mempool: 0 };
  const begun = recover(start, { memory, inputs }, NOW_MS);
  assert.ok('state' in begun);
  assert.deepEqual([...begun.state.blocks.keys()], [...node.state.blocks.keys()]);
});

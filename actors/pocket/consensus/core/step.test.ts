import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Block } from '#chain/blocks/block.ts';
import {
  decodeQc,
  encodeQc,
  MESSAGE_VOTE,
  STEP_COMMIT,
  STEP_DECIDE,
  STEP_NEWROUND,
  STEP_PRECOMMIT,
  STEP_PREPARE,
} from '#chain/consensus/consensus.ts';
import {
  decodeTimeoutCertificate,
  encodeTimeoutCertificate,
  verifyTimeoutCertificate,
} from '#chain/consensus/timeout-certificate.ts';
import { leaderOf, validatorSet } from '#chain/consensus/validators.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { CodedError } from '#runtime/errors.ts';
import { eventsOf } from '../testing/events.ts';
import {
  block,
  certificate,
  certified,
  entered,
  GENESIS,
  Harness,
  leader,
  message,
  NOW_MS,
  next,
  other,
  prepare,
  replica,
  set,
  timeoutFor,
  vote,
} from '../testing/four-validators.ts';
import { NETWORK_ID } from '../testing/settings.ts';
import type { ReceivedMessage } from './messages/forwarding-state.ts';

test('a replica votes once per step, and commits on DECIDE', () => {
  const node = new Harness(replica!);
  const proposed = block();
  node.take(prepare(proposed));
  for (const at of [STEP_PRECOMMIT, STEP_COMMIT, STEP_DECIDE]) node.take(certified(at, proposed.hash));
  for (const at of [STEP_PREPARE, STEP_PRECOMMIT, STEP_COMMIT]) assert.equal(new Set(node.votes(at)).size, 1);
  assert.equal(node.state.height, 2n);
  assert.equal(toHex(node.state.tip.blockHash), toHex(proposed.hash));
  assert.equal(node.proposals(STEP_NEWROUND).length, 2);
});

test('a COMMIT vote whose signature comes after the commit is still sent, and a refusal costs the next height nothing', () => {
  for (const refusal of [null, 'SIGN_BEHIND', 'SIGNER_STANDBY']) {
    const node = new Harness(replica!);
    const proposed = block();
    node.take(prepare(proposed), certified(STEP_PRECOMMIT, proposed.hash));
    node.delayed.add('sign');
    node.refuse = ({ height }) => (height === 1n ? refusal : null);
    node.take(certified(STEP_COMMIT, proposed.hash), certified(STEP_DECIDE, proposed.hash));
    assert.deepEqual([node.state.height, node.votes(STEP_COMMIT)], [2n, []]);
    node.respond('sign');
    assert.deepEqual([...new Set(node.votes(STEP_COMMIT).map(({ height }) => height))], refusal ? [] : [1n]);
    assert.equal(node.proposals(STEP_NEWROUND).at(-1)!.height, 2n);
  }
});

test('a repeated proposal is answered with the same vote', () => {
  const node = new Harness(replica!);
  const proposal = prepare(block());
  node.take(proposal, proposal, proposal);
  const votes = node.votes(STEP_PREPARE);
  assert.equal(votes.length, 3);
  assert.ok(votes.every((one) => one === votes[0]));
});

test('a second, conflicting proposal gets no vote and is reported', () => {
  const node = new Harness(replica!);
  node.take(prepare(block()), prepare(block({ timestamp_ms: BigInt(NOW_MS + 1) })));
  assert.equal(node.votes(STEP_PREPARE).length, 1);
  assert.ok(eventsOf(node, 'equivocation').length > 0);
});

test('a later step may arrive before an earlier one: missing data is fetched before voting', () => {
  const node = new Harness(replica!);
  const proposed = block();
  node.take(certified(STEP_PRECOMMIT, proposed.hash));
  assert.equal(node.votes(STEP_PRECOMMIT).length, 0);
  const fetch = node.asks.find(({ kind }) => kind === 'fetchBlock');
  assert.ok(fetch?.kind === 'fetchBlock' && equalBytes(fetch.from, leader), 'of the leader first');
  node.take(prepare(proposed));
  assert.equal(node.votes(STEP_PREPARE).length, 0);
  assert.equal(node.votes(STEP_PRECOMMIT).length, 1);
});

test('a validator that reaches no other validator asks its sentries for a missing block', () => {
  const node = new Harness(replica!);
  const sentry = new Uint8Array(20).fill(7);
  node.input({ kind: 'peers', addresses: [sentry] });
  node.take(certified(STEP_PRECOMMIT, block().hash));
  const pending = () => [...node.state.asks].find(([, ask]) => ask.kind === 'fetchBlock')!;
  assert.deepEqual(pending()[1], { kind: 'fetchBlock', from: sentry, blockHash: block().hash });
});

test('messages for other rounds do not evict what a validator signed in the current round', () => {
  const node = new Harness(replica!);
  node.take(vote(other!, STEP_PREPARE, block().hash));
  for (let round = 1; round <= 40; round++) node.take(vote(other!, STEP_PREPARE, block().hash, round));
  node.take(vote(other!, STEP_PREPARE, GENESIS));
  assert.ok(eventsOf(node, 'equivocation').length > 0);
});

const BAD_BLOCKS: [string, Partial<Block['header']>][] = [
  ['wrong_height', { height: 2n, quorumCertificate: Uint8Array.of(1) }],
  ['wrong_network', { networkId: 'other' }],
  ['wrong_parent', { parentHash: new Uint8Array(32) }],
  ['wrong_proposer', { proposerAddress: next }],
  ['time_not_after_parent', { timestamp_ms: 0n }],
  ['time_ahead', { timestamp_ms: BigInt(NOW_MS + 5_001) }],
];
for (const [reason, changes] of BAD_BLOCKS) {
  test(`a proposal is rejected and the round is abandoned: ${reason}`, () => {
    const node = new Harness(replica!);
    node.take(prepare(block(changes)));
    assert.ok(node.reasons().includes(reason), node.reasons().join());
    assert.equal(node.votes(STEP_PREPARE).length, 0);
    assert.equal(node.state.view.round, 1);
  });
}

test('with IBC, a new block more than a minute behind the local clock is rejected', () => {
  const votesFor = (ageMs: number, hasIbc: boolean): number => {
    const node = new Harness(replica!, {}, hasIbc);
    node.take(prepare(block({ timestamp_ms: BigInt(NOW_MS - ageMs) })));
    assert.equal(node.reasons().includes('time_behind'), node.state.view.round === 1);
    return node.votes(STEP_PREPARE).length;
  };
  assert.deepEqual([votesFor(60_000, true), votesFor(60_001, true), votesFor(60_001, false)], [1, 0, 1]);
});

test('a block that does not match its hash, is too large, or fails execution is rejected', () => {
  const other = block({ timestamp_ms: BigInt(NOW_MS - 1) });
  const wrong = new Harness(replica!);
  wrong.take(message({ step: STEP_PREPARE, block: block().bytes, blockHash: other.hash }));
  assert.ok(wrong.reasons().includes('block_malformed'));
  const large = new Harness(replica!);
  const bytes = new Uint8Array(1_000_001);
  large.take(message({ step: STEP_PREPARE, block: bytes, blockHash: other.hash }));
  assert.ok(large.reasons().includes('block_too_large'));
  const invalid = new Harness(replica!);
  invalid.execute = () => 'BLOCK_INVALID';
  invalid.take(prepare(block()));
  assert.ok(invalid.reasons().includes('block_invalid'));
  assert.equal(invalid.state.view.round, 1);
});

test('certificates that are stale, for another block or step, below quorum or forged are rejected', () => {
  const { hash } = block();
  const foreign = new Uint8Array(32).fill(9);
  const forged = decodeQc(certificate(STEP_PREPARE, hash));
  forged.signatures[0]!.signature = forged.signatures[1]!.signature;
  const bad: [string, Uint8Array][] = [
    ['another round', certificate(STEP_PREPARE, hash, 1)],
    ['another block', certificate(STEP_PREPARE, foreign)],
    ['another step', certificate(STEP_PRECOMMIT, hash)],
    ['another height', certificate(STEP_PREPARE, hash, 0, 3, 2n)],
    ['two signers', certificate(STEP_PREPARE, hash, 0, 2)],
    ['a false signature', encodeQc(forged)],
  ];
  for (const [what, justify] of bad) {
    const node = new Harness(replica!);
    node.take(prepare(block()), certified(STEP_PRECOMMIT, hash, justify));
    assert.ok(node.reasons().includes('qc_invalid'), what);
    assert.equal(node.votes(STEP_PRECOMMIT).length, 0, what);
    const decided = new Harness(replica!);
    decided.take(certified(STEP_DECIDE, hash, justify));
    assert.equal(decided.state.decided, null, what);
  }
});

test('only the leader can propose', () => {
  const node = new Harness(replica!);
  node.take(message({ from: next, step: STEP_PREPARE, block: block().bytes, blockHash: block().hash }));
  assert.ok(node.reasons().includes('not_leader'));
  assert.equal(node.state.view.round, 0);
});

/** A record of a validator that locked `hash` in round 0. */
function lockedOn(hash: Uint8Array) {
  const prepareQc = certificate(STEP_PREPARE, hash);
  return { height: 1n, round: 0, step: STEP_COMMIT, prepareQc, lockedQc: certificate(STEP_PRECOMMIT, hash) };
}

test('a lock is restored from the safety record, reported in NEWROUND, and prevents voting for another block', () => {
  const mine = block();
  const node = new Harness(replica!, lockedOn(mine.hash));
  assert.equal(node.state.view.round, 1, 'the round of the record may not be contradicted');
  const announced = node.proposals(STEP_NEWROUND).at(-1)!;
  assert.deepEqual(announced.justify, certificate(STEP_PREPARE, mine.hash));
  node.take(prepare(block({ proposerAddress: next }), 1));
  assert.ok(node.reasons().includes('locked'));
  assert.equal(node.votes(STEP_PREPARE).length, 0);
});

test('a locked validator votes for its block again, and for another with a newer prepareQC for it', () => {
  const mine = block();
  const same = new Harness(replica!, lockedOn(mine.hash));
  same.take(prepare(mine, 1, certificate(STEP_PREPARE, mine.hash)));
  assert.equal(same.votes(STEP_PREPARE).length, 1);

  const newer = block({ proposerAddress: next });
  const at = (round: number, qc: Uint8Array) => {
    const node = new Harness(replica!, lockedOn(mine.hash));
    node.take(entered(leader, round), entered(next, round), entered(other!, round));
    node.take(prepare(newer, round, qc));
    return node;
  };
  const round = [2, 3].find((one) => leaderOf(set, 1n, one).address !== replica)!;
  assert.equal(at(round, certificate(STEP_PREPARE, newer.hash, 1)).votes(STEP_PREPARE).length, 1);
  const reasonsFor = (qc: Uint8Array) => at(round, qc).reasons();
  assert.ok(reasonsFor(certificate(STEP_PREPARE, newer.hash, 0)).includes('locked'), 'no newer than the lock');
  assert.ok(reasonsFor(certificate(STEP_PREPARE, mine.hash, 1)).includes('justify_foreign'));
});

test('the leader waits for a quorum and the block interval, counts each validator once, and proposes the next step', () => {
  const node = new Harness(leader);
  node.take(entered(replica!), entered(replica!));
  assert.equal(node.asks.filter(({ kind }) => kind === 'propose').length, 0);
  node.take(entered(other!));
  const [proposal] = node.proposals(STEP_PREPARE);
  assert.ok(proposal?.blockHash);
  const hash = proposal.blockHash;
  node.take(vote(replica!, STEP_PREPARE, hash), vote(replica!, STEP_PREPARE, hash), vote(replica!, STEP_PREPARE, hash));
  assert.equal(node.proposals(STEP_PRECOMMIT).length, 0, 'its own vote and one more are no quorum');
  node.take(vote(other!, STEP_PREPARE, hash));
  assert.equal(node.proposals(STEP_PRECOMMIT).length, 1);
  for (const at of [STEP_PRECOMMIT, STEP_COMMIT]) node.take(vote(replica!, at, hash), vote(other!, at, hash));
  assert.equal(node.state.height, 2n);
  assert.equal(decodeQc(node.state.tip.commitQc!).signatures.length, 3);
});

test('a leader whose clock moves backward waits no longer than usual, and timestamps its block with the new time', () => {
  const node = new Harness(leader);
  const { blockIntervalMs, emptyBlockIntervalMs } = node.state.settings;
  node.state.tip = { ...node.state.tip, timestamp_ms: BigInt(NOW_MS) };
  const backMs = NOW_MS - 500_000;
  node.input({ kind: 'message', message: entered(replica!) }, backMs);
  node.input({ kind: 'message', message: entered(other!) }, backMs);
  const { delayMs, token } = node.state.timers.get('propose')!;
  assert.equal(delayMs, emptyBlockIntervalMs);
  assert.ok(blockIntervalMs <= delayMs);
  node.input({ kind: 'timer', timer: 'propose', token }, backMs + delayMs);
  const asked = node.asks.find((one) => one.kind === 'propose');
  assert.equal(asked?.timestamp_ms, BigInt(NOW_MS + 1), 'after its parent, which is later than the clock');
});

test('a signer refusal only skips the message for that step', () => {
  const node = new Harness(replica!);
  node.refuse = ({ type }) => (type === MESSAGE_VOTE ? 'SIGN_CONFLICT' : null);
  node.take(prepare(block()));
  for (let i = 0; i < 3; i++) node.tick();
  assert.equal(node.votes(STEP_PREPARE).length, 0);
  assert.equal(eventsOf(node, 'refused').length, 1);
});

test('any other failure is retried at the next tick', () => {
  const node = new Harness(replica!);
  let failures = 1;
  node.refuse = ({ type }) => (type === MESSAGE_VOTE && failures-- > 0 ? 'SIGNER_RECORD_IO' : null);
  node.take(prepare(block()));
  assert.equal(node.votes(STEP_PREPARE).length, 0);
  node.tick();
  assert.equal(node.votes(STEP_PREPARE).length, 1);
});

test('one validator in a later round does not advance the round, but two do; a timeout needs a quorum in the view', () => {
  const node = new Harness(replica!);
  node.take(entered(next, 5));
  assert.equal(node.state.view.round, 0);
  assert.equal(node.state.timers.has('view'), false, 'two of four have reached the view');
  node.take(entered(other!, 3));
  assert.equal(node.state.view.round, 3);
  assert.ok(node.state.timers.has('view'));
});

test('two slow heights extend the timeout of the next height, but one does not', () => {
  const node = new Harness(replica!);
  const decidedMs = NOW_MS + 5_000;
  const first = block();
  node.take(prepare(first));
  node.input({ kind: 'message', message: certified(STEP_DECIDE, first.hash) }, decidedMs);
  const justify = certificate(STEP_COMMIT, first.hash);
  for (const from of [next, other!]) node.take(message({ from, step: STEP_NEWROUND, height: 2n, justify }));
  assert.ok(node.state.timers.get('view')!.delayMs < 5_000);
  const second = block({ height: 2n, parentHash: first.hash, quorumCertificate: justify }).hash;
  const decide = { step: STEP_DECIDE, height: 2n, blockHash: second };
  const commitQc = certificate(STEP_COMMIT, second, 0, 3, 2n);
  node.input({ kind: 'message', message: message({ ...decide, justify: commitQc }) }, decidedMs);
  assert.ok(node.state.paceMs > 5_000, `${node.state.paceMs} ms`);
});

test('a later height is ignored without proof; with proof, blocks are fetched from a peer that reports having them', () => {
  const node = new Harness(replica!);
  node.take(message({ from: other!, step: STEP_NEWROUND, height: 9n }));
  assert.ok(!node.asks.some(({ kind }) => kind === 'fetchBlocks'));
  const justify = certificate(STEP_COMMIT, GENESIS, 0, 3, 8n);
  node.take(message({ from: other!, step: STEP_NEWROUND, height: 9n, justify }));
  assert.equal(node.state.catchup?.target, 8n);
  const [id] = [...node.state.asks].find(([, ask]) => ask.kind === 'fetchMetadata' && equalBytes(ask.from, other!))!;
  node.input({ kind: 'metadata', id, metadata: { minHeight: 1n, maxHeight: 8n, tipHash: GENESIS, snapshots: [] } });
  const fetch = node.asks.at(-1);
  assert.ok(fetch?.kind === 'fetchBlocks' && fetch.height === 1n && fetch.count === 8);
  assert.ok(equalBytes(fetch.from, other!));
});

test('a validator removed by the last block is not counted, even if it already sent messages for this height', () => {
  const leaver = set.list[3]!.address;
  const left = validatorSet(set.list.slice(0, 3));
  const self = leaderOf(left, 2n, 1).address;
  const node = new Harness(self);
  node.nextValidators = [...left.list];
  const proposed = block();
  const justify = certificate(STEP_COMMIT, proposed.hash);
  const ahead = (from: Uint8Array) => message({ from, step: STEP_NEWROUND, height: 2n, round: 1, justify });
  node.take(prepare(proposed), ahead(leaver));
  assert.equal(node.state.height, 2n);
  for (const { address } of left.list) if (!equalBytes(address, self)) node.take(ahead(address));
  const token = node.state.timers.get('propose')!.token;
  node.input({ kind: 'timer', timer: 'propose', token }, NOW_MS + 2_000);
  const [proposal] = node.proposals(STEP_PREPARE).filter(({ height }) => height === 2n);
  verifyTimeoutCertificate(decodeTimeoutCertificate(proposal!.timeout!), left, NETWORK_ID);
});

test('certificate verifications are limited per validator, and certificates from others still count', () => {
  const node = new Harness(replica!);
  const { hash } = block();
  for (let variant = 0; variant < 40; variant++) {
    const justify = certificate(STEP_PREPARE, new Uint8Array(32).fill(variant));
    node.take(entered(other!, 1, justify));
  }
  assert.equal(node.reasons().filter((reason) => reason === 'too_many_proofs').length, 40 - 8);
  assert.equal(node.state.view.round, 0);
  node.take(prepare(block()), certified(STEP_DECIDE, hash));
  assert.equal(node.state.height, 2n);
});

test('the sender of a forged certificate is reported and its certificates are ignored for the height; an inconclusive one is no offence', () => {
  const { hash } = block();
  const showing = (justify: Uint8Array) => entered(other!, 1, justify);
  const forged = decodeQc(certificate(STEP_PREPARE, hash));
  forged.signatures[0]!.signature = new Uint8Array(64);
  const timeout = decodeTimeoutCertificate(timeoutFor(1));
  timeout.entries[0]!.signature.fill(0);
  const proposal = message({ ...prepare(block(), 1), from: other!, timeout: encodeTimeoutCertificate(timeout) });
  for (const forgery of [showing(encodeQc(forged)), { ...proposal, address: next }]) {
    const node = new Harness(replica!);
    node.take(
      forgery,
      ...Array.from({ length: 9 }, () => ({ ...showing(certificate(STEP_PREPARE, hash)), address: forgery.address })),
    );
    assert.deepEqual(node.accused.map(toHex), [toHex(forgery.address)]);
    assert.equal(node.reasons().filter((reason) => reason === 'forger').length, 9);
    node.take(prepare(block()), certified(STEP_DECIDE, hash));
    assert.equal(node.state.height, 2n);
    assert.equal(node.state.forgers.size, 0, 'the next height is a new one');
  }
  const node = new Harness(replica!);
  node.take(showing(certificate(STEP_PREPARE, hash, 0, 2)), showing(Uint8Array.of(1)));
  assert.deepEqual(node.accused, []);
});

test('a validator that missed the last decision is sent it once per tick', () => {
  const node = new Harness(replica!);
  const proposed = block();
  node.take(prepare(proposed), certified(STEP_DECIDE, proposed.hash));
  assert.equal(node.state.height, 2n);
  node.state.lastDecide = { kind: 'sent', message: certified(STEP_DECIDE, proposed.hash) };
  const late = [next, other!].map((from) => vote(from, STEP_PREPARE, proposed.hash));
  const decideCount = () => node.proposals(STEP_DECIDE).length;
  for (let time = 0; time < 100; time++) node.take(...late);
  assert.equal(decideCount(), 2);
  node.tick();
  node.take(...late);
  assert.equal(decideCount(), 4);
  node.tick();
  node.take({ ...late[0]!, via: other! } as ReceivedMessage);
  assert.equal(decideCount(), 4, 'only connected senders get a reply');
});

test('a leader reminds silent validators at every tick, and immediately if the proposal may have been lost', () => {
  const node = new Harness(leader);
  node.proposed = block({}, [new Uint8Array(10_000)]).bytes;
  node.take(entered(replica!), entered(other!));
  const before = node.proposals(STEP_PREPARE).length;
  for (let tick = 0; tick < 3; tick++) node.tick();
  node.input({ kind: 'rebound' });
  assert.equal(node.proposals(STEP_PREPARE).length, before + 4);
});

test('responses that match no pending request are ignored', () => {
  const node = new Harness(replica!);
  const before = node.sent.length;
  node.input({ kind: 'signed', id: 9_999, signature: new Uint8Array(64) });
  node.input({ kind: 'committed', id: 9_999, validators: [] });
  node.input({ kind: 'timer', timer: 'view', token: 9_999 });
  assert.equal(node.sent.length, before);
  assert.ok(node.reasons().includes('late_answer'));
});

test('a failure of this node during verification is thrown, and counts against no peer', () => {
  for (const fault of [new RangeError('out of memory'), new CodedError('KERNEL_TRAP', 'unreachable')]) {
    const node = new Harness(replica!);
    const { hash } = block();
    const verifyQc = () => {
      throw fault;
    };
    Object.assign(node.state, { rules: { ...node.state.rules, verifyQc } });
    assert.throws(() => node.take(certified(STEP_PRECOMMIT, hash)), fault);
    assert.deepEqual([node.accused, node.reasons(), node.state.view.round], [[], [], 0]);
  }
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { decodeBlock, encodeBlock, type Header } from '#chain/blocks/block.ts';
import {
  type ConsensusMessage,
  decodeQc,
  encodeQc,
  MESSAGE_PROPOSE,
  MESSAGE_VOTE,
  STEP_COMMIT,
  STEP_DECIDE,
  STEP_NEWROUND,
  STEP_PRECOMMIT,
  STEP_PREPARE,
} from '#chain/consensus/consensus.ts';
import { validatorSet } from '#chain/consensus/validators.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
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
} from '../../testing/four-validators.ts';
import { onTipRead } from '../commit/decide.ts';
import { receive } from '../messages/inbox.ts';
import { hotpokt } from '../rules.ts';
import type { State } from '../state.ts';
import { isRoundJustified, verifyCertificate } from './certificates.ts';
import { buildHeaderCertificates, recordCommitVote } from './late-votes.ts';
import { enterHeight, enterView } from './pacemaker.ts';

const first = block({}, [Uint8Array.of(1)]);
const firstQc = certificate(STEP_COMMIT, first.hash);

function inRound(round: number): Harness {
  const node = new Harness(replica!);
  if (round > 0) enterView(node.state, round, 'timeout');
  return node;
}

/** A replica whose tip has the hash of `first`. */
function afterHeight(height: bigint, commitQc = firstQc): Harness {
  const node = new Harness(replica!);
  enterHeight(node.state, { ...node.state.tip, height, blockHash: first.hash, commitQc });
  return node;
}

/** Either `voted`, or the reason why not. */
function outcomeOf(node: Harness, proposal: ConsensusMessage): string {
  node.take(proposal);
  return node.votes(STEP_PREPARE).length > 0 ? 'voted' : node.reasons().join();
}

test('another body under the proposed header is rejected before the ledger, which does not check the body root', () => {
  const bytes = encodeBlock({ ...decodeBlock(first.bytes), transactions: [Uint8Array.of(2)] });
  const node = inRound(0);
  node.execute = () => assert.fail('executed');
  assert.equal(outcomeOf(node, prepare({ ...first, bytes })), 'block_malformed');
});

test('a new block and a NEWROUND need the commit QC of the tip', () => {
  const cases: [Uint8Array | null, string][] = [
    [firstQc, 'voted'],
    [null, 'justify_foreign'],
    [certificate(STEP_PRECOMMIT, first.hash), 'justify_foreign'],
    [certificate(STEP_COMMIT, GENESIS), 'justify_foreign'],
    [certificate(STEP_COMMIT, first.hash, 0, 3, 2n), 'justify_foreign'],
    [certificate(STEP_COMMIT, first.hash, 0, 2), 'justify_invalid'],
  ];
  for (const [index, [justify, outcome]] of cases.entries()) {
    assert.equal(outcomeOf(afterHeight(1n), proposeSecond(justify)), outcome, `case ${index}`);
    const node = afterHeight(1n);
    node.take(message({ step: STEP_NEWROUND, height: 2n, justify }));
    assert.deepEqual(node.reasons(), outcome === 'voted' ? [] : ['newround_justify'], `case ${index}`);
  }
  assert.equal(outcomeOf(inRound(0), entered(next, 0, Uint8Array.of(1))), 'newround_justify');
});

function proposeSecond(justify: Uint8Array | null, changes: Partial<Header> = {}): ConsensusMessage {
  const header = { height: 2n, parentHash: first.hash, proposerAddress: next, quorumCertificate: justify ?? firstQc };
  const { bytes, hash } = block({ ...header, ...changes });
  return message({ from: next, step: STEP_PREPARE, height: 2n, block: bytes, blockHash: hash, justify });
}

test('a header after the first must contain the verified QC, and a time that is not far ahead', () => {
  const outcomeWith = (changes: Partial<Header>) => outcomeOf(afterHeight(1n), proposeSecond(firstQc, changes));
  assert.equal(outcomeWith({ quorumCertificate: certificate(STEP_COMMIT, first.hash, 0, 1) }), 'parent_qc_differs');
  assert.equal(outcomeWith({ timestamp_ms: BigInt(NOW_MS + 5_001) }), 'time_ahead');
});

test('a block is proposed again only with a prepareQC of this height and an earlier round', () => {
  const outcomes = [
    certificate(STEP_PREPARE, first.hash),
    certificate(STEP_PRECOMMIT, first.hash),
    certificate(STEP_PREPARE, first.hash, 1),
    certificate(STEP_PREPARE, first.hash, 0, 3, 2n),
  ].map((justify) => outcomeOf(inRound(1), prepare(first, 1, justify)));
  assert.deepEqual(outcomes, ['voted', 'justify_foreign', 'justify_foreign', 'justify_foreign']);
});

test('a later round needs the timeout certificate of its own view, whichever one is cached', () => {
  const proposal = prepare(block({ proposerAddress: next }), 1);
  assert.equal(outcomeOf(inRound(1), { ...proposal, timeout: timeoutFor(2) }), 'timeout_invalid');
  for (const change of [{ timeout: null }, { timeout: timeoutFor(2) }, { height: 2n }, { round: 2 }]) {
    const { state } = inRound(0);
    const changed = { ...proposal, ...change };
    const verdicts = [proposal, changed, changed].map((one) => isRoundJustified(state, one));
    assert.deepEqual(verdicts, [true, false, false], inspect(change));
  }
});

test('a forged certificate that ends like a cached one is verified', () => {
  const { state } = inRound(0);
  assert.ok(verifyCertificate(state, firstQc));
  assert.equal(verifyCertificate(state, encodeQc({ ...decodeQc(firstQc), blockHash: GENESIS })), null);
});

test('only the votes for the proposed block make its QC, and a later vote changes nothing', () => {
  const node = inRound(0);
  const { certificates } = node.state.view;
  node.take(prepare(first), vote(leader, STEP_PREPARE, first.hash), vote(other!, STEP_PREPARE, GENESIS));
  assert.equal(certificates.size, 0);
  node.take(vote(next, STEP_PREPARE, first.hash));
  const built = certificates.get(STEP_PREPARE);
  assert.deepEqual(built?.bytes, certificate(STEP_PREPARE, first.hash));
  node.take(vote(other!, STEP_PREPARE, first.hash), prepare(first));
  assert.equal(certificates.get(STEP_PREPARE), built);
});

test('after a prepareQC, an invalid PREPARE does not end the round', () => {
  const node = inRound(0);
  node.take(certified(STEP_PRECOMMIT, first.hash), prepare(block({ networkId: 'other' })));
  assert.equal(node.state.view.round, 0);
});

test("a header's QC gains only a COMMIT vote for the tip, which no useless vote displaces", () => {
  const commitQc = certificate(STEP_COMMIT, first.hash, 1, 3, 5n);
  const late = { from: other, type: MESSAGE_VOTE, step: STEP_COMMIT, height: 5n, round: 1, blockHash: first.hash };
  const isAdded = (changes: Partial<ConsensusMessage>[], voters = set): boolean => {
    const { state } = afterHeight(5n, commitQc);
    state.voters = voters;
    for (const change of changes) recordCommitVote(state, message({ ...late, ...change }));
    return !equalBytes(buildHeaderCertificates(state).quorumCertificate, commitQc);
  };
  for (const change of [
    { type: MESSAGE_PROPOSE },
    { step: STEP_PRECOMMIT },
    { height: 4n },
    { height: 7n },
    { round: 0 },
    { blockHash: GENESIS },
  ]) {
    assert.deepEqual([isAdded([change]), isAdded([{}, change])], [false, true], inspect(change));
  }
  assert.ok(!isAdded([{}], validatorSet(set.list.slice(0, 3))), 'not a validator of the tip');
});

test('a lock is neither released by a QC for a third block, nor restored from another height', () => {
  const { state } = inRound(0);
  const lock = verifyCertificate(state, certificate(STEP_PRECOMMIT, first.hash));
  const newer = verifyCertificate(state, certificate(STEP_PREPARE, GENESIS, 1));
  assert.deepEqual(
    [GENESIS, block().hash].map((hash) => hotpokt.mayPrepare(lock, hash, newer)),
    [true, false],
  );
  const lockedQc = certificate(STEP_PRECOMMIT, first.hash, 0, 3, 2n);
  assert.throws(() => new Harness(replica!, { height: 1n, lockedQc }), { code: 'CONSENSUS_LOCK_INVALID' });
});

test('a second decision for another block stops consensus, whether a peer or the database shows it', () => {
  for (const show of [
    (s: State, blockHash: Uint8Array) => receive(s, certified(STEP_DECIDE, blockHash)),
    (s: State, blockHash: Uint8Array) => onTipRead(s, { ...s.tip, height: 1n, blockHash }),
  ]) {
    const fatalCodes = [first.hash, GENESIS].map((hash) => {
      const { state } = inRound(0);
      receive(state, certified(STEP_DECIDE, first.hash));
      show(state, hash);
      return state.out.flatMap((effect) => (effect.kind === 'fatal' ? [effect.code] : []));
    });
    assert.deepEqual(fatalCodes, [[], ['CONSENSUS_FORK']]);
  }
});

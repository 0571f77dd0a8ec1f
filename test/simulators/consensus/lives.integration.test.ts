import assert from 'node:assert/strict';
import { readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { scanRecords } from '#actors/pocket/consensus/io/journal-format.ts';
import { entered, message, seeds, set, timeoutFor, vote } from '#actors/pocket/consensus/testing/four-validators.ts';
import { RecordFile } from '#actors/pocket/signer/io/record-file.ts';
import {
  type ConsensusMessage,
  encodeQc,
  MESSAGE_PROPOSE,
  MESSAGE_VOTE,
  STEP_COMMIT,
  STEP_DECIDE,
  STEP_NEWROUND,
  STEP_PRECOMMIT,
  STEP_PREPARE,
} from '#chain/consensus/consensus.ts';
import { leaderOf } from '#chain/consensus/validators.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { GENESIS_MS } from '../kit/timeline.ts';
import { Disk } from './node/disk.ts';
import { HostedValidator } from './node/hosted.ts';

/**
 * Restarts of one validator's signer and consensus actors. The test plays the other three validators, which form a
 * quorum without it and can send any message.
 */

const HEIGHT = 1n;
/** It leads round 3 of height 1, and no earlier one. */
const self = leaderOf(set, HEIGHT, 3);
const others = set.list.filter((one) => one !== self);

function started(): Promise<HostedValidator> {
  return HostedValidator.start(temporaryDirectory(), set, seeds.get(toHex(self.address))!);
}

/** A block by the leader of a round. Each number gives a different block. */
function block(round: number, number: number): { block: Uint8Array; blockHash: Uint8Array } {
  const disk = new Disk(set);
  const plan = {
    parent: disk.tip().blockHash,
    height: HEIGHT,
    timestamp_ms: BigInt(GENESIS_MS + 1),
    proposer: leaderOf(set, HEIGHT, round).address,
    quorumCertificate: new Uint8Array(),
  };
  return disk.propose(plan, [Uint8Array.of(number)]);
}

/** A certificate of the other three validators. */
function qc(round: number, step: number, blockHash: Uint8Array): Uint8Array {
  const signatures = others.map(({ address }) => vote(address, step, blockHash, round));
  return encodeQc({ height: HEIGHT, round, step, blockHash, signatures });
}

/** The proposal of a round's leader for a step: the block itself, then the certificate of the step before. */
function proposal(
  round: number,
  step: number,
  of: { block: Uint8Array; blockHash: Uint8Array },
  prepared: Uint8Array | null = null,
): ConsensusMessage {
  const leader = leaderOf(set, HEIGHT, round).address;
  const content =
    step === STEP_PREPARE
      ? { ...of, justify: prepared, timeout: round > 0 ? timeoutFor(round) : null }
      : { blockHash: of.blockHash, justify: qc(round, step - 1, of.blockHash) };
  return message({ from: leader, round, step, ...content });
}

/** A COMMIT vote goes to two leaders: it counts once. */
function votes(validator: HostedValidator, round: number, step: number): ConsensusMessage[] {
  const matching = validator.sent.filter(
    (one) => one.type === MESSAGE_VOTE && one.round === round && one.step === step,
  );
  return [...new Map(matching.map((one) => [toHex(one.signature), one])).values()];
}

const DEATHS = [
  { dead: ['consensus'], journal: 'kept' },
  { dead: ['consensus', 'signer'], journal: 'kept' },
  { dead: ['consensus', 'signer'], journal: 'lost' },
  { dead: ['signer'], journal: 'kept' },
];

for (const { dead, journal } of DEATHS) {
  const name = `after a crash of ${dead.join(' and ')}, with the journal ${journal},`;
  test(`${name} the height continues under the lock that was taken before`, async () => {
    const validator = await started();
    const mine = block(0, 1);
    for (const step of [STEP_PREPARE, STEP_PRECOMMIT, STEP_COMMIT]) await validator.receive(proposal(0, step, mine));
    assert.equal(votes(validator, 0, STEP_COMMIT).length, 1, 'it has voted to commit, so it is locked');

    validator.sent.length = 0;
    await validator.replace(dead, () => journal === 'lost' && rmSync(validator.journal));
    await validator.host.advance(10);
    // Without a journal it skips the round. With one, two other validators lead it to the next round.
    if (journal === 'kept') {
      const { round } = await validator.state();
      // The signer takes time to start, and a surviving consensus actor's clock keeps running.
      if (dead.includes('consensus')) assert.equal(round, 0);
      await validator.receive(...others.slice(1).map(({ address }) => entered(address, 1)));
    }
    const state = await validator.state();
    assert.deepEqual([state.height, state.round], [HEIGHT, 1]);
    // A request to a signer that was down is retried within a second.
    const announced = await validator.waitForSent((one) => one.step === STEP_NEWROUND && one.round === 1, 1_500);
    assert.deepEqual(announced.justify, qc(0, STEP_PREPARE, mine.blockHash));

    await validator.receive(proposal(1, STEP_PREPARE, block(1, 2)));
    assert.equal(votes(validator, 1, STEP_PREPARE).length, 0, 'another block does not get its vote');
    assert.equal(await validator.metric('consensus', 'potoroo_consensus_proposals_rejected_total', 'locked'), 1);
    assert.equal(await validator.metric('signer', 'potoroo_signer_refusals_total'), 0, 'it did not even ask for it');

    await validator.receive(proposal(2, STEP_PREPARE, mine, qc(0, STEP_PREPARE, mine.blockHash)));
    assert.equal(votes(validator, 2, STEP_PREPARE).length, 1, 'the locked block does');
    await validator.receive(proposal(2, STEP_DECIDE, mine));
    assert.equal(toHex(validator.disk.tip().blockHash), toHex(mine.blockHash));
    await validator.host.stop();
  });
}

test('a replica that crashes after each of its votes continues in the same round, up to the decision', async () => {
  const validator = await started();
  const mine = block(0, 1);
  for (const step of [STEP_PREPARE, STEP_PRECOMMIT, STEP_COMMIT]) {
    await validator.receive(proposal(0, step, mine));
    const [sent] = votes(validator, 0, step);
    const before = validator.sent.length;
    await validator.replace(['consensus']);
    const { round } = await validator.state();
    assert.equal(round, 0);
    assert.deepEqual(votes(validator, 0, step), [sent], 'it has one vote');
    const again = validator.sent.slice(before);
    assert.ok(
      again.some(({ signature }) => equalBytes(signature, sent!.signature)),
      'which may be lost, so it is sent again',
    );
    assert.ok((await validator.metric('consensus', 'potoroo_consensus_journal_replayed_total')) > 0);
  }
  await validator.receive(proposal(0, STEP_DECIDE, mine));
  assert.equal(toHex(validator.disk.tip().blockHash), toHex(mine.blockHash));
  assert.deepEqual(contradictions(validator.sent), []);
  await validator.host.stop();
});

test('a leader that crashes after its proposal counts both its earlier votes and new ones', async () => {
  const validator = await started();
  await validator.receive(...others.map(({ address }) => entered(address, 3)));
  const prepare = await validator.waitForSent(
    (one) => one.step === STEP_PREPARE && one.type === MESSAGE_PROPOSE,
    10_000,
  );
  await validator.receive(vote(others[0]!.address, STEP_PREPARE, prepare.blockHash!, 3));

  await validator.replace(['consensus', 'signer']);
  await validator.receive(vote(others[1]!.address, STEP_PREPARE, prepare.blockHash!, 3));
  const precommit = await validator.waitForSent((one) => one.step === STEP_PRECOMMIT, 1_500);
  assert.deepEqual([precommit.round, precommit.blockHash], [3, prepare.blockHash]);
  assert.deepEqual(contradictions(validator.sent), []);
  await validator.host.stop();
});

test('a journal that is torn anywhere in its last record loses that record, but not the round', async () => {
  const validator = await started();
  const mine = block(0, 1);
  for (const step of [STEP_PREPARE, STEP_PRECOMMIT]) await validator.receive(proposal(0, step, mine));
  await validator.host.kill('consensus');
  const whole = readFileSync(validator.journal);
  const last = scanRecords(whole.subarray(0, -1)).whole;
  for (let length = last; length < whole.length; length++) {
    writeFileSync(validator.journal, whole.subarray(0, length));
    await validator.host.restart('consensus');
    await validator.host.advance(1);
    const { round, step } = await validator.state();
    assert.deepEqual([round, step], [0, STEP_PRECOMMIT]);
    const torn = await validator.metric('consensus', 'potoroo_consensus_journal_torn_bytes_total');
    assert.equal(torn, length - last);
    await validator.host.kill('consensus');
  }
  await validator.host.restart('consensus');
  await validator.receive(proposal(0, STEP_COMMIT, mine));
  assert.equal(votes(validator, 0, STEP_COMMIT).length, 1);
  assert.deepEqual(contradictions(validator.sent), []);
  await validator.host.stop();
});

/** The signature that marked the record as stale, if any. */
function staleness({ record }: HostedValidator) {
  return RecordFile.inspect(record)!.stored.guard.stale;
}

test('a safety record overwritten with an older copy stops signing as soon as the journal shows what it lacks', async () => {
  const validator = await started();
  const mine = block(0, 1);
  await validator.receive(proposal(0, STEP_PREPARE, mine));
  const older = readFileSync(validator.record);
  await validator.receive(proposal(0, STEP_PRECOMMIT, mine));
  await validator.replace(['consensus', 'signer'], () => writeFileSync(validator.record, older));
  await validator.receive(proposal(0, STEP_COMMIT, mine));
  assert.equal(votes(validator, 0, STEP_COMMIT).length, 0);
  assert.deepEqual(staleness(validator), { height: HEIGHT, round: 0 });
  await validator.host.stop();
});

const action = fc.oneof(
  // Equivocating leaders, with certificates for every block that they propose.
  fc.record({
    kind: fc.constant('propose' as const),
    round: fc.nat(2),
    step: fc.constantFrom(STEP_PREPARE, STEP_PRECOMMIT, STEP_COMMIT),
    number: fc.nat(2),
  }),
  // The quorum that makes it lead.
  fc.record({ kind: fc.constant('elect' as const) }),
  fc.record({ kind: fc.constant('wait' as const), durationMs: fc.constantFrom(1, 600, 4_000) }),
  fc.record({
    kind: fc.constant('die' as const),
    dead: fc.constantFrom(['signer'], ['consensus'], ['signer', 'consensus'], ['consensus', 'signer']),
    /** Bytes of the journal that a power failure loses. */
    torn: fc.oneof(fc.constant(0), fc.nat(3_000)),
  }),
);

async function perform(validator: HostedValidator, one: typeof action extends fc.Arbitrary<infer T> ? T : never) {
  switch (one.kind) {
    case 'propose':
      return validator.receive(proposal(one.round, one.step, block(one.round, one.number)));
    case 'elect':
      return validator.receive(...others.map(({ address }) => entered(address, 3)));
    case 'wait':
      return validator.host.advance(one.durationMs);
    case 'die':
      return validator.replace(
        one.dead,
        () => one.dead.some((name) => name === 'consensus') && tear(validator.journal, one.torn),
      );
  }
}

function tear(path: string, bytes: number) {
  const { size } = statSync(path);
  truncateSync(path, Math.max(0, size - bytes));
}

/** Messages with different contents for one height, round, step and type. */
function contradictions(messages: readonly ConsensusMessage[]): string[] {
  const contents = new Map<string, ConsensusMessage>();
  const found: string[] = [];
  for (const message of messages) {
    const { type, height, round, step } = message;
    const position = `height ${height}, round ${round}, step ${step}, ${type === MESSAGE_VOTE ? 'vote' : 'proposal'}`;
    const earlier = contents.get(position);
    if (earlier && !equalBytes(earlier.signature, message.signature)) found.push(position);
    contents.set(position, message);
  }
  return found;
}

test('nothing is double-signed, however often the signer and consensus crash and whatever peers send', async () => {
  await fc.assert(
    fc.property(fc.array(action, { minLength: 10, maxLength: 30 }), async (actions) => {
      const validator = await started();
      for (const one of actions) await perform(validator, one);
      assert.deepEqual(contradictions(validator.sent), []);
      assert.equal(staleness(validator), null, 'no death leaves a journal that knows more than the record');
      await validator.host.stop();
    }),
    { numRuns: 20 },
  );
});

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  type ConsensusMessage,
  consensusSignBytes,
  encodeConsensusMessage,
  encodeQc,
  MESSAGE_PROPOSE,
  MESSAGE_VOTE,
  STEP_COMMIT,
  STEP_DECIDE,
  STEP_NEWROUND,
  STEP_PRECOMMIT,
  STEP_PREPARE,
} from '#chain/consensus/consensus.ts';
import { encodeTimeoutCertificate } from '#chain/consensus/timeout-certificate.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { TEST_NETWORK, testGenesis, testQc, testValidators } from '#chain/testing/fixtures.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { sign } from '#wasm/ed25519/ed25519.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { findContradictions, Ledger } from './checker.ts';
import type { Line } from './record-line.ts';
import { readMessage, signedBytes } from './statement.ts';

const validators = testValidators(4);
const [victim, other] = validators as [(typeof validators)[number], (typeof validators)[number]];
const genesis = testGenesis(validators);
const block = (fill: number) => new Uint8Array(32).fill(fill);

function message(change: Partial<ConsensusMessage>, signer = victim): Uint8Array {
  const unsigned: ConsensusMessage = {
    type: MESSAGE_VOTE,
    height: 7n,
    round: 0,
    step: STEP_COMMIT,
    blockHash: block(1),
    block: null,
    justify: null,
    proof: null,
    timeout: null,
    address: signer.address,
    signature: new Uint8Array(64),
    networkId: TEST_NETWORK,
    ...change,
  };
  return encodeConsensusMessage({ ...unsigned, signature: sign(signer.seed, consensusSignBytes(unsigned)) });
}

/** A certificate with the victim's vote in it. */
function certificate(blockHash: Uint8Array, step = STEP_COMMIT): Uint8Array {
  return encodeQc(testQc(validators, { height: 7n, round: 0, step, blockHash }));
}

/** The NEWROUNDs of a round. The victim's carries this certificate. */
function timeoutCertificate(height: bigint, round: number, justify: Uint8Array | null = null): Uint8Array {
  const newRound = { type: MESSAGE_PROPOSE, height, round, step: STEP_NEWROUND, blockHash: null };
  const entries = validators.map((one) => {
    const own = one === victim ? justify : null;
    const signature = sign(one.seed, consensusSignBytes({ ...newRound, justify: own, networkId: TEST_NETWORK }));
    return { address: one.address, justifyHash: own ? sha256(own) : new Uint8Array(), signature };
  });
  return encodeTimeoutCertificate({ height, round, entries });
}

function ledgerOf(...messages: Uint8Array[]): Ledger {
  const ledger = new Ledger(genesis);
  for (const one of messages) ledger.takeMessage(one);
  return ledger;
}

test('the signed bytes are derived without the codecs of the node', async () => {
  const step = fc.constantFrom(STEP_NEWROUND, STEP_PREPARE, STEP_PRECOMMIT, STEP_COMMIT, STEP_DECIDE);
  await fc.assert(
    fc.property(fc.bigInt({ min: 1n, max: 2n ** 64n - 1n }), fc.nat(0xffffffff), step, (height, round, at) => {
      const change = {
        type: MESSAGE_PROPOSE,
        height,
        round,
        step: at,
        blockHash: at === STEP_NEWROUND ? null : block(3),
        block: at === STEP_PREPARE ? new Uint8Array([1, 2, 3]) : null,
        timeout: at === STEP_PREPARE && round > 0 ? timeoutCertificate(height, round) : null,
        justify: at > STEP_PREPARE ? certificate(block(3), STEP_PREPARE) : null,
      };
      const { statement } = readMessage(message(change));
      assert.deepEqual(
        { ...statement, signature: '' },
        {
          type: MESSAGE_PROPOSE,
          height,
          round,
          step: at,
          blockHash: change.blockHash ? toHex(block(3)) : '',
          justifyHash: change.justify ? toHex(sha256(change.justify)) : '',
          networkId: TEST_NETWORK,
          address: toHex(victim.address),
          signature: '',
        },
      );
      const signed = consensusSignBytes({ ...change, networkId: TEST_NETWORK });
      assert.deepEqual(Uint8Array.from(signedBytes(statement)), Uint8Array.from(signed));
    }),
  );
});

test('two different votes by one key at the same step conflict; a repeated vote does not', () => {
  const repeated = ledgerOf(message({}), message({}), message({ step: STEP_PRECOMMIT }), message({ round: 1 }));
  assert.deepEqual(repeated.contradictions, []);
  const [found, ...more] = ledgerOf(message({}), message({}), message({ blockHash: block(2) })).contradictions;
  assert.deepEqual(more, []);
  assert.equal(found!.address, toHex(victim.address));
  assert.equal(found!.position, `network ${TEST_NETWORK}, height 7, round 0, vote COMMIT`);
  assert.equal(found!.statements.length, 2);
});

test('messages from two validators, or from one validator on two networks, do not conflict', () => {
  const ledger = ledgerOf(
    message({}),
    message({ blockHash: block(2) }, other),
    message({ blockHash: block(3), networkId: 'elsewhere' }),
  );
  assert.deepEqual(ledger.contradictions, []);
});

test('two proposals with different certificates for the same block conflict', () => {
  const justified = (blockHash: Uint8Array) =>
    message({ type: MESSAGE_PROPOSE, step: STEP_NEWROUND, blockHash: null, justify: certificate(blockHash) });
  assert.deepEqual(ledgerOf(justified(block(1)), justified(block(1))).contradictions, []);
  const ledger = ledgerOf(justified(block(1)));
  ledger.takeMessage(message({ type: MESSAGE_PROPOSE, step: STEP_NEWROUND, blockHash: null }));
  assert.match(ledger.contradictions[0]!.position, /proposal NEWROUND/);
});

test('a vote that appears only in a certificate counts as sent', () => {
  const proposal = message(
    { type: MESSAGE_PROPOSE, step: STEP_DECIDE, blockHash: block(2), justify: certificate(block(2)) },
    other,
  );
  const ledger = ledgerOf(message({}), proposal);
  assert.equal(ledger.contradictions.length, 1);
  const verdict = ledgerOf(proposal).verdict(toHex(victim.address));
  assert.equal(verdict.victim_votes, 1);
  assert.equal(verdict.victim_votes_in_certificates, 1);
});

test('a NEWROUND that appears only in a timeout certificate counts as sent', () => {
  const newRound = { type: MESSAGE_PROPOSE, round: 1, step: STEP_NEWROUND, blockHash: null };
  const proposal = (timeout: Uint8Array) =>
    message(
      { type: MESSAGE_PROPOSE, round: 1, step: STEP_PREPARE, blockHash: block(3), block: new Uint8Array(9), timeout },
      other,
    );
  const same = ledgerOf(message(newRound), proposal(timeoutCertificate(7n, 1)));
  assert.deepEqual(same.contradictions, []);
  assert.equal(same.verdict(toHex(victim.address)).unproven, 0);
  const different = ledgerOf(message(newRound), proposal(timeoutCertificate(7n, 1, certificate(block(4)))));
  assert.match(different.contradictions[0]!.position, /round 1, proposal NEWROUND/);
});

test('a signature that is not from the signer proves nothing, and is reported', () => {
  const ledger = ledgerOf(message({}));
  const { statement } = readMessage(message({ blockHash: block(2) }, { ...victim, seed: other.seed }));
  ledger.take(statement, 'message');
  assert.deepEqual(ledger.contradictions, []);
  assert.equal(ledger.verdict(toHex(victim.address)).unproven, 1);
});

test("the observer's file is validated as a whole", async () => {
  const directory = temporaryDirectory();
  const file = join(directory, 'statements.jsonl');
  const received = (bytes: Uint8Array): Partial<Line> => ({ message: Buffer.from(bytes).toString('base64') });
  const end: Line = { end: true, dropped: 1 };
  const lines = [received(message({})), received(message({})), received(message({ blockHash: block(2) })), end];
  writeFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  const verdict = await findContradictions(file, genesis, toHex(victim.address));
  assert.equal(verdict.messages, 3);
  assert.equal(verdict.missed, 1);
  assert.equal(verdict.victim_votes, 2);
  assert.equal(verdict.height, '7');
  assert.equal(verdict.contradictions.length, 1);
});

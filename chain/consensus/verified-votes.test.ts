import assert from 'node:assert/strict';
import { test } from 'node:test';
import { verifyAll } from '#wasm/ed25519/ed25519.ts';
import { TEST_NETWORK, testMessage, testQc, testValidators } from '../testing/fixtures.ts';
import { MESSAGE_VOTE, STEP_COMMIT, STEP_PREPARE, verifyConsensusMessage, verifyQc } from './consensus.ts';
import { validatorSet } from './validators.ts';
import { KEPT_STATEMENTS, VerifiedVotes } from './verified-votes.ts';

const VIEW = { height: 7n, round: 3, step: STEP_COMMIT, blockHash: new Uint8Array(32).fill(0xaa) };
const four = testValidators(4);
const set = validatorSet(four);

/** @returns also the size of each batch that was really verified */
function counting(): { known: VerifiedVotes; batches: number[] } {
  const batches: number[] = [];
  const known = new VerifiedVotes((items) => {
    batches.push(items.length);
    return verifyAll(items);
  });
  return { known, batches };
}

test('among 100 validators, a vote is verified once: alone, in a QC or in a variant of it', () => {
  const validators = testValidators(100);
  const hundred = validatorSet(validators);
  const { known, batches } = counting();
  verifyConsensusMessage(testMessage(validators[0]!, { ...VIEW, type: MESSAGE_VOTE }), hundred, known);
  verifyQc(testQc(validators.slice(0, 67), VIEW), hundred, TEST_NETWORK, known);
  verifyQc(testQc(validators, { ...VIEW, height: 8n, step: STEP_PREPARE }), hundred, TEST_NETWORK, known);
  verifyQc(testQc(validators, VIEW), hundred, TEST_NETWORK, known);
  verifyQc(testQc(validators.slice(20), VIEW), hundred, TEST_NETWORK, known);
  assert.deepEqual(batches, [1, 66, 100, 33]);
});

test('a known signature is not valid for another key or statement, or with any byte changed', () => {
  const known = new VerifiedVotes();
  const qc = testQc(four.slice(0, 3), VIEW);
  verifyQc(qc, set, TEST_NETWORK, known);
  const [first, ...rest] = qc.signatures;
  const changed = Array.from(first!.signature, (byte, at) => first!.signature.with(at, byte ^ 1));
  const forgeries = [
    { ...qc, round: 4 },
    { ...qc, blockHash: VIEW.blockHash.with(31, 0) },
    { ...qc, signatures: [...rest, { ...first!, address: four[3]!.address }] },
    ...changed.map((signature) => ({ ...qc, signatures: [{ ...first!, signature }, ...rest] })),
  ];
  const invalid = { code: 'QC_SIGNATURE_INVALID' };
  // Twice, because a failure must not be remembered as a success.
  for (const forged of [...forgeries, ...forgeries])
    assert.throws(() => verifyQc(forged, set, TEST_NETWORK, known), invalid);
  assert.throws(() => verifyQc(qc, set, 'another', known), invalid);
  const rekeyed = validatorSet(four.with(0, { ...four[0]!, publicKey: testValidators(5).find(isNew)!.publicKey }));
  assert.throws(() => verifyQc(qc, rekeyed, TEST_NETWORK, known), invalid);
});

function isNew({ seed }: { seed: Uint8Array }): boolean {
  return seed[0] === 5;
}

test('known signatures make no quorum, and bytes that change afterwards are not known', () => {
  const known = new VerifiedVotes();
  const qc = testQc(four.slice(0, 3), VIEW);
  verifyQc(qc, set, TEST_NETWORK, known);
  const few = { ...qc, signatures: qc.signatures.slice(1) };
  assert.throws(() => verifyQc(few, set, TEST_NETWORK, known), { code: 'QC_TOO_FEW_SIGNERS' });
  qc.signatures[0]!.signature[5]! ^= 1;
  assert.throws(() => verifyQc(qc, set, TEST_NETWORK, known), { code: 'QC_SIGNATURE_INVALID' });
});

test('a validator that signs many statements only causes another verification', () => {
  const { known, batches } = counting();
  const qc = testQc(four, VIEW);
  verifyQc(qc, set, TEST_NETWORK, known);
  for (let round = 0; round < 2 * KEPT_STATEMENTS; round++)
    verifyConsensusMessage(testMessage(four[0]!, { type: MESSAGE_VOTE, round }), set, known);
  verifyQc(qc, set, TEST_NETWORK, known);
  assert.equal(batches.at(-1), 4);
});

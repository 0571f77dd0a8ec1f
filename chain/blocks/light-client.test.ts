import assert from 'node:assert/strict';
import { test } from 'node:test';
import { STEP_PREPARE } from '../consensus/consensus.ts';
import { validatorSet, validatorSetHash } from '../consensus/validators.ts';
import { TEST_NETWORK, type TestValidator, testHeaderQc, testHeaders, testValidators } from '../testing/fixtures.ts';
import type { Header } from './block.ts';
import { trustHeader, verifyDecided, verifyHeader } from './light-client.ts';

const all = testValidators(7);
const early = all.slice(0, 4);
const late = all.slice(3);
const [earlySet, lateSet] = [validatorSet(early), validatorSet(late)];

/** The header at height 4 switches to the later validator set. */
const headers = testHeaders(6, (height) => (height <= 4n ? early : late));
const [first, second, third, fourth, fifth, sixth] = headers as [Header, Header, Header, Header, Header, Header];
const trusted = trustHeader(first);

test('verifies consecutive headers across a validator set change', () => {
  let at = trusted;
  for (const header of headers.slice(1)) {
    const deciding = header.height <= 4n ? early : late;
    at = verifyHeader(at, header, testHeaderQc(header, deciding.slice(1)), validatorSet(deciding));
    assert.equal(at.header, header);
  }
});

test('skips headers while the validator set is unchanged, and stops where it changes', () => {
  const at = verifyHeader(trusted, fourth, testHeaderQc(fourth, early), earlySet);
  assert.throws(() => verifyHeader(trusted, fifth, testHeaderQc(fifth, early), earlySet), {
    code: 'LIGHT_SET_CHANGED',
  });
  assert.throws(() => verifyHeader(trusted, fifth, testHeaderQc(fifth, late), lateSet), {
    code: 'LIGHT_VALIDATORS_UNKNOWN',
  });
  assert.equal(verifyHeader(at, sixth, testHeaderQc(sixth, late), lateSet).header, sixth);
});

test('rejects a header unless more than two thirds of the validators signed that exact block', () => {
  const verify = (qc: Uint8Array) => () => verifyHeader(trusted, second, qc, earlySet);
  assert.throws(verify(testHeaderQc(second, early.slice(2))), { code: 'QC_TOO_FEW_SIGNERS' });
  assert.throws(verify(testHeaderQc(second, all.slice(4))), { code: 'QC_UNKNOWN_SIGNER' });
  assert.throws(verify(testHeaderQc(third, early)), { code: 'LIGHT_QC_FOREIGN' });
  assert.throws(verify(testHeaderQc(second, early, STEP_PREPARE)), { code: 'LIGHT_QC_FOREIGN' });
  assert.throws(verify(Uint8Array.of(1)), { code: 'QC_MALFORMED' });
  const forged = { ...second, stateHash: new Uint8Array(32).fill(9) };
  assert.throws(() => verifyHeader(trusted, forged, testHeaderQc(second, early), earlySet), {
    code: 'LIGHT_QC_FOREIGN',
  });
});

test('rejects a header that does not follow the trusted header', () => {
  const follow = (change: Partial<Header>) => () => {
    const header = { ...second, ...change };
    return verifyHeader(trusted, header, testHeaderQc(header, early), earlySet);
  };
  for (const change of [
    { height: 1n },
    { networkId: 'other' },
    { timestamp_ms: first.timestamp_ms },
    { parentHash: new Uint8Array(32).fill(1) },
    { prevStateHash: new Uint8Array(32).fill(8) },
  ]) {
    assert.throws(follow(change), { code: 'LIGHT_HEADER_INVALID' });
  }
});

test('accepts a header committed by the trusted validator set, at any height where that set is active', () => {
  const anchor = { networkId: TEST_NETWORK, validatorsHash: validatorSetHash(earlySet) };
  for (const header of [first, third, fourth]) {
    assert.equal(verifyDecided(anchor, header, testHeaderQc(header, early), earlySet).header, header);
  }
  const decide = (header: Header, validators: readonly TestValidator[], networkId = TEST_NETWORK) =>
    verifyDecided({ ...anchor, networkId }, header, testHeaderQc(header, validators), validatorSet(validators));
  assert.throws(() => decide(fifth, early), { code: 'LIGHT_SET_CHANGED' });
  assert.throws(() => decide(fifth, late), { code: 'LIGHT_VALIDATORS_UNKNOWN' });
  assert.throws(() => decide(third, early, 'other'), { code: 'LIGHT_HEADER_INVALID' });
  assert.throws(() => decide(third, early.slice(2)), { code: 'LIGHT_VALIDATORS_UNKNOWN' });
});

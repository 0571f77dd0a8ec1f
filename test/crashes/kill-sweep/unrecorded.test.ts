import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PREPARE, PROPOSAL, VOTE } from './statement.ts';
import { findUnrecorded } from './unrecorded.ts';

const vote = { height: 5n, round: 1, type: VOTE, step: PREPARE };
const record = { height: 5n, round: 1, signed: [vote] };

test('a record covers its own signatures and earlier views', () => {
  assert.equal(findUnrecorded([vote, { ...vote, round: 0 }, { ...vote, height: 4n, round: 9 }], record), undefined);
});

test('a later view, another signature of the same view and a missing record are found', () => {
  for (const change of [{ height: 6n, round: 0 }, { round: 2 }, { step: PREPARE + 1 }, { type: PROPOSAL }]) {
    const other = { ...vote, ...change };
    assert.equal(findUnrecorded([vote, other], record), other);
  }
  assert.equal(findUnrecorded([vote], undefined), vote);
});

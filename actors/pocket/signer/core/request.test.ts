import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { MESSAGE_PROPOSE, STEP_PREPARE } from '#chain/consensus/consensus.ts';
import { checkRequest } from './request.ts';

test('a field of the wrong type or beyond its range is refused', () => {
  const valid = {
    type: MESSAGE_PROPOSE,
    height: 1n,
    round: 0,
    step: STEP_PREPARE,
    blockHash: new Uint8Array(32),
    justify: null,
  };
  checkRequest(valid);
  const changes: object[] = [
    { step: 0 },
    { step: 2.5 },
    { height: 1 },
    { round: 2 ** 32 },
    { justify: 'qc' },
    { blockHash: 'h'.repeat(32) },
  ];
  for (const change of changes) {
    assert.throws(() => checkRequest({ ...valid, ...change }), { code: 'SIGN_INVALID' }, inspect(change));
  }
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { decodeSignBytes, replayKey, signedBytes, type UnsignedTransaction } from '../transactions/transaction.ts';
import { toHex } from './hex.ts';
import { nullIfInvalid } from './invalid-data.ts';
import { isEncodedMemo } from './memo.ts';

const address = new Uint8Array(20).fill(1);
const PLAIN: UnsignedTransaction = {
  message: { type: 'utility.MessageSend', from: address, to: address, amount: 1n },
  nonce: 'n',
  networkId: 'test',
  validUntilHeight: 5n,
};

test('a memo and a maximum fee follow the earlier fields, and are signed', () => {
  const full = { ...PLAIN, memo: 'é1', maxFee: 300n };
  assert.equal(toHex(signedBytes(full)), `${toHex(signedBytes(PLAIN))}3203c3a93138ac02`);
  assert.deepEqual(decodeSignBytes(signedBytes(full)), full);
  assert.deepEqual(decodeSignBytes(signedBytes({ ...PLAIN, memo: '' })), PLAIN);
  assert.notDeepEqual(replayKey(full), replayKey({ ...full, memo: 'é2' }));
});

test('a memo has at most 256 bytes, and nothing that moves, reorders or is lost in UTF-8', () => {
  for (const memo of ['x'.repeat(256), '🦘'.repeat(64), '👩\u200d🔧 שלום', '\ufffd', '<b>"\\']) {
    assert.equal(decodeSignBytes(signedBytes({ ...PLAIN, memo })).memo, memo);
  }
  const characters = [...'\0\t\n\x1b\x7f\x85\x9b\u061c\u200f\u2028\u202e\u2066\ufeff', '\ud800', '\udc00'];
  for (const memo of ['x'.repeat(257), `${'🦘'.repeat(64)}x`, ...characters, ...characters.map((one) => `a${one}b`)]) {
    assert.throws(() => signedBytes({ ...PLAIN, memo }), { code: 'TX_MEMO_INVALID' }, JSON.stringify(memo));
  }
});

test('a maximum fee of 0 is refused, because it would be encoded as no limit', () => {
  for (const maxFee of [0n, -1n, 2n ** 64n, 5 as never]) {
    assert.throws(() => signedBytes({ ...PLAIN, maxFee }), { code: 'TX_AMOUNT_INVALID' });
  }
});

test('the check of encoded memos agrees with the decoder, also on bytes that are not UTF-8', async () => {
  // Text, controls, a byte order mark, a surrogate, overlong forms, a code point beyond Unicode, and fragments.
  const parts = '41 c3a9 f09fa698 efbfbd 00 7f c285 e280ae efbbbf eda080 c080 e08080 f4908080 c3 a9 ff'.split(' ');
  const results = new Set<boolean>();
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...parts), { minLength: 1, maxLength: 3 }), (chosen) => {
      const memo = Buffer.from(chosen.join(''), 'hex');
      const bytes = Uint8Array.of(...signedBytes(PLAIN), 0x32, memo.length, ...memo);
      const decodes = nullIfInvalid(() => decodeSignBytes(bytes)) !== null;
      assert.equal(isEncodedMemo(bytes, bytes.length - memo.length, bytes.length), decodes);
      results.add(decodes);
    }),
    { numRuns: 1_000 },
  );
  assert.equal(results.size, 2);
});

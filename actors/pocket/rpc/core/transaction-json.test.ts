import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { isValidMemo } from '../../chain/encoding/memo.ts';
import { encodeTransaction, transactionHash } from '../../chain/transactions/transaction.ts';
import { toJson } from './json.ts';
import { renderIndexed } from './render.ts';
import { transactionJson, transferJson } from './transaction-json.ts';

const bytes = (length: number) => fc.uint8Array({ minLength: length, maxLength: length });
const upTo = (bits: bigint) => fc.bigInt(1n, 2n ** bits - 1n);
const orAbsent = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined, freq: 3 });

const transfer = fc.record({
  message: fc.record({ type: fc.constant('utility.MessageSend'), from: bytes(20), to: bytes(20), amount: upTo(128n) }),
  nonce: fc.string({ minLength: 1, maxLength: 64 }),
  publicKey: bytes(32),
  signature: bytes(64),
  memo: orAbsent(fc.oneof(fc.string({ unit: 'binary', maxLength: 64, size: 'max' }), fc.string()).filter(isValidMemo)),
  maxFee: orAbsent(upTo(64n)),
});
const binding = fc.oneof(
  fc.record({ networkId: fc.constantFrom('test', 'a"b\\c'), validUntilHeight: upTo(64n) }),
  fc.constant({ networkId: '', validUntilHeight: 0n }),
);
const outcome = fc.record({
  height: upTo(60n),
  index: fc.nat(),
  timestamp_ms: upTo(50n),
  code: fc.constantFrom(0, 0, 0, 41),
  charges: orAbsent(fc.record({ stateGrowth: upTo(64n), serviceFee: upTo(8n) })),
});

test('the template of a transfer gives the text of the general rendering', () => {
  const property = fc.property(transfer, binding, outcome, upTo(40n), (fields, bound, result, fee) => {
    const encoded = encodeTransaction({ ...fields, ...bound });
    const { type: messageType, from: signer, to: recipient } = fields.message;
    const error = result.code === 0 ? '' : 'failed';
    const row = { ...result, bytes: encoded, hash: transactionHash(encoded), messageType, signer, recipient, error };
    const fees = new Map(Object.entries({ message_send_fee: fee, message_byte_fee: 3n }));
    assert.equal(transactionJson(row, fees), toJson(renderIndexed(row, fees)));
    assert.equal(transferJson(row, fees) !== null, row.code === 0 && row.charges !== undefined);
  });
  fc.assert(property, { numRuns: 500 });
});

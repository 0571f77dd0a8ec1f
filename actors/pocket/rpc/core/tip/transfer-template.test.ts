import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toHex } from '#chain/encoding/hex.ts';
import { isValidMemo } from '#chain/encoding/memo.ts';
import { encodeTransaction, transactionHash } from '#chain/transactions/transaction.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { toJson } from '../json.ts';
import { renderIndexed } from '../render.ts';
import { TransferTemplate } from './transfer-template.ts';

const NETWORK = 'a"b\\c';

const bytes = (length: number) => fc.uint8Array({ minLength: length, maxLength: length });
const upTo = (bits: bigint) => fc.bigInt(1n, 2n ** bits - 1n);
/** Most are small enough for a plain transfer. */
const mostlySmall = (bits: bigint) => fc.oneof({ weight: 5, arbitrary: upTo(49n) }, upTo(55n), upTo(bits));
const orAbsent = <T>(value: fc.Arbitrary<T>) => fc.option(value, { nil: undefined, freq: 3 });

const transfer = fc.record({
  message: fc.record({
    type: fc.constant('utility.MessageSend'),
    from: bytes(20),
    to: bytes(20),
    amount: mostlySmall(128n),
  }),
  nonce: fc.string({ minLength: 1, maxLength: 64 }),
  publicKey: bytes(32),
  signature: bytes(64),
  memo: orAbsent(fc.oneof(fc.string({ unit: 'binary', maxLength: 64, size: 'max' }), fc.string()).filter(isValidMemo)),
  maxFee: orAbsent(mostlySmall(64n)),
});
const binding = fc.oneof(
  { weight: 9, arbitrary: fc.record({ networkId: fc.constant(NETWORK), validUntilHeight: mostlySmall(64n) }) },
  fc.constant({ networkId: '', validUntilHeight: 0n }),
);
const outcome = fc.record({
  height: upTo(53n),
  index: fc.nat(),
  timestamp_ms: upTo(50n),
  charges: orAbsent(fc.record({ stateGrowth: upTo(64n), serviceFee: upTo(8n) })),
});

test('the template of a transfer gives the text of the general rendering', async () => {
  const template = new TransferTemplate(NETWORK);
  const property = fc.property(transfer, binding, outcome, upTo(40n), (fields, bound, result, fee) => {
    const encoded = encodeTransaction({ ...fields, ...bound });
    const { type: messageType, from: signer, to: recipient } = fields.message;
    const hash = transactionHash(encoded);
    const charges = result.charges ?? { stateGrowth: 0n, serviceFee: 0n };
    const row = { ...result, bytes: encoded, hash, messageType, signer, recipient, code: 0, error: '', charges };
    const fees = new Map(Object.entries({ message_send_fee: fee, message_byte_fee: 3n }));
    const json = template.render(toHex(hash), { ...result, bytes: encoded }, fees);
    const numbers = [fields.message.amount, fields.maxFee ?? 0n, bound.validUntilHeight];
    const isPlain = bound.networkId === NETWORK && numbers.every((one) => one < 2n ** 49n);
    if (isPlain || json !== null) assert.equal(json, toJson(renderIndexed(row, fees)));
  });
  await fc.assert(property, { numRuns: 500 });
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toArrays, viewOf } from '#wasm/slices.ts';
import { MAX_AMOUNT } from '../encoding/amounts.ts';
import { countItems, joinByteList, splitByteList } from '../encoding/byte-list.ts';
import { toHex } from '../encoding/hex.ts';
import { nullIfInvalid } from '../encoding/invalid-data.ts';
import { MAX_TRANSACTION_BYTES } from '../encoding/sizes.ts';
import { amountAt, packAmounts, packBalances, unpackBalances } from '../state/balance-list.ts';
import { testHeader } from '../testing/fixtures.ts';
import { packReceipts, type ReceiptRow, unpackReceipts } from '../transactions/receipts.ts';
import { bodyRoot, bodyRootOf, decodeBlock, encodeBlock, encodeHeader, locateBlock, verifiedHeader } from './block.ts';
import { encodeBody, joinBlock, splitBody } from './body.ts';

const filled = (length: number, byte = length): Uint8Array => new Uint8Array(length).fill(byte);

test('a header and a body make the canonical block, at every size of the length field', () => {
  const transactions = [1, 127, 128, 16_383, MAX_TRANSACTION_BYTES].map((length) => filled(length));
  const header = testHeader(transactions);
  const block = joinBlock(encodeHeader(header), encodeBody(transactions));
  assert.equal(toHex(block), toHex(encodeBlock({ header, transactions })));
  assert.deepEqual(toArrays(locateBlock(block).transactions), transactions);
  assert.deepEqual(verifiedHeader(block), header);
  for (const length of [0, MAX_TRANSACTION_BYTES + 1]) {
    assert.throws(() => splitBody(encodeBody([filled(length)])), { code: 'BLOCK_MALFORMED' });
  }
});

test('the body root of slices is that of arrays, also beyond one call of the hash kernel', () => {
  for (const [count, length] of [
    [0, 1],
    [1, 1],
    [7, 250],
    [100, 16_000],
    [9_000, 3],
  ] as const) {
    const transactions = Array.from({ length: count }, (_, i) => filled(length, i));
    assert.deepEqual(bodyRootOf(splitBody(encodeBody(transactions))), bodyRoot(transactions));
  }
});

test('a damaged block is accepted in place exactly if the full decoder accepts it', () => {
  const transactions = [filled(2), filled(130)];
  const header = testHeader(transactions);
  const sound = encodeBlock({ header, transactions });
  const bodyAt = sound.length - encodeBody(transactions).length;
  const longLength = Uint8Array.of(...sound.subarray(0, bodyAt), 0x12, 0x82, 0, ...sound.subarray(bodyAt + 2));
  const variants = [
    longLength,
    Uint8Array.of(...sound, 0x18, 1),
    Uint8Array.of(...sound, 0x12, 0),
    sound.slice(bodyAt),
  ];
  for (const [at, byte] of sound.entries())
    variants.push(sound.slice(0, at), sound.with(at, byte ^ 1), sound.with(at, byte ^ 0x80));
  for (const bytes of variants) {
    assert.deepEqual(
      nullIfInvalid(() => verifiedHeader(bytes)),
      nullIfInvalid(() => decodeBlock(bytes).header),
    );
  }
});

test('byte lists have a fixed layout, and may hold empty items', () => {
  const items = [Uint8Array.of(7, 8), new Uint8Array()];
  assert.equal(toHex(joinByteList(items)), '00000002070800000000');
  assert.deepEqual(toArrays(splitByteList(joinByteList(items))), items);
  assert.throws(() => countItems(Uint8Array.of(0, 0, 0, 2, 7)), RangeError);
});

test('balance lists have a fixed layout, and hold every valid amount', () => {
  assert.equal(
    toHex(packBalances([{ address: filled(20, 1), amount: 258n }])),
    `${'01'.repeat(20)}${'00'.repeat(14)}0102`,
  );
  const rows = [0n, 2n ** 64n - 1n, 2n ** 64n, 2n ** 96n, MAX_AMOUNT].map((amount, i) => ({
    address: filled(20, i),
    amount,
  }));
  assert.deepEqual(unpackBalances(packBalances(rows)), rows);
  assert.equal(amountAt(viewOf(packAmounts([1n, MAX_AMOUNT])), 16), MAX_AMOUNT);
  for (const amount of [-1n, MAX_AMOUNT + 1n]) assert.throws(() => packAmounts([amount]), { code: 'AMOUNT_INVALID' });
});

test('packed receipts have details only for what is not a successful transfer', () => {
  const transfer: ReceiptRow = {
    hash: filled(32, 1),
    replayKey: filled(32, 2),
    validUntilHeight: 2n ** 64n - 1n,
    code: 0,
    error: '',
    signer: filled(20, 3),
    recipient: filled(20, 4),
    messageType: 'utility.MessageSend',
  };
  const rows = [
    transfer,
    { ...transfer, code: 41, error: 'no funds', validUntilHeight: 0n },
    { ...transfer, signer: new Uint8Array(), messageType: 'utility.MessageDoubleSign' },
  ];
  const packed = packReceipts(rows);
  assert.deepEqual(
    packed.details.map(({ index }) => index),
    [1, 2],
  );
  assert.deepEqual(unpackReceipts(packed), rows);
});

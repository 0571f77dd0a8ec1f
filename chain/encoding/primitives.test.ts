import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { addressOf, parseAddress } from './address.ts';
import { formatAmount, MAX_AMOUNT, parseAmount } from './amounts.ts';
import { hashAt, hexHashes, joinHashes } from './hash-list.ts';
import { compareBytes, equalBytes, fromHex, toHex } from './hex.ts';

test('any bytes round-trip through hex', async () => {
  await fc.assert(fc.property(fc.uint8Array({ maxLength: 64 }), (bytes) => equalBytes(fromHex(toHex(bytes)), bytes)));
});

test('a string that is not lower-case hex is rejected', () => {
  for (const text of ['0', 'AA', '0x00', 'zz', '00 ', '00\n']) {
    assert.throws(() => fromHex(text), { code: 'HEX_INVALID' }, JSON.stringify(text));
  }
});

test('bytes sort in the same order as their hex strings', async () => {
  const bytes = fc.uint8Array({ maxLength: 4 });
  await fc.assert(
    fc.property(bytes, bytes, (a, b) => {
      const [x, y] = [toHex(a), toHex(b)];
      assert.equal(Math.sign(compareBytes(a, b)), x < y ? -1 : x > y ? 1 : 0);
      assert.equal(equalBytes(a, b), x === y);
    }),
  );
});

test('an address is the first 20 bytes of SHA-256 of the public key', () => {
  const publicKey = fromHex('d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a'); // RFC 8032, test 1
  assert.equal(toHex(addressOf(publicKey)), '21fe31dfa154a261626bf854046fd2271b7bed4b');
  assert.deepEqual(parseAddress('21fe31dfa154a261626bf854046fd2271b7bed4b'), addressOf(publicKey));
});

test('an address with the wrong length or alphabet is rejected', () => {
  for (const text of ['', '21fe', '21FE31DFA154A261626BF854046FD2271B7BED4B', 'zz'.repeat(20), '00'.repeat(21)]) {
    assert.throws(() => parseAddress(text), { code: 'ADDRESS_INVALID' }, text);
  }
});

test('every amount has exactly one string form', async () => {
  await fc.assert(fc.property(fc.bigInt(0n, MAX_AMOUNT), (amount) => parseAmount(formatAmount(amount)) === amount));
  for (const text of [
    '',
    '-1',
    '+1',
    '01',
    '1.0',
    '1e3',
    ' 1',
    '1\n',
    '0x1',
    '١',
    `${MAX_AMOUNT + 1n}`,
    '9'.repeat(1e6),
  ]) {
    assert.throws(() => parseAmount(text), { code: 'AMOUNT_INVALID', message: /^(?!.*POKT)/ }, text.slice(0, 50));
  }
  for (const amount of [-1n, MAX_AMOUNT + 1n]) assert.throws(() => formatAmount(amount), { code: 'AMOUNT_INVALID' });
});

test('short and long byte arrays that differ in one position are not equal', () => {
  for (const length of [1, 64, 65, 1_000]) {
    const bytes = new Uint8Array(length);
    assert.ok(equalBytes(bytes, Buffer.alloc(length)));
    for (const index of [0, length - 1]) assert.ok(!equalBytes(bytes, bytes.with(index, 1)));
  }
});

test('a hash list returns its hashes at any offset in a frame', async () => {
  await fc.assert(
    fc.property(fc.array(fc.uint8Array({ minLength: 32, maxLength: 32 })), (hashes) => {
      const list = Uint8Array.of(7, ...joinHashes(hashes), 7).subarray(1, -1);
      assert.deepEqual(hexHashes(list), hashes.map(toHex));
      for (const [index, hash] of hashes.entries()) assert.deepEqual(hashAt(list, index), hash);
    }),
  );
});

test('hex equals that of Node.js at every length, also for bytes that change in place', () => {
  for (let length = 0; length <= 70; length++) {
    const bytes = new Uint8Array(length);
    for (let step = 0; step < 3 * length; step++) {
      const hex = Buffer.from(bytes).toString('hex');
      assert.deepEqual([toHex(bytes), toHex(bytes), fromHex(hex)], [hex, hex, bytes]);
      bytes[step % length] = 37 * step + 1;
    }
  }
});

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bech32, bech32m } from '@scure/base';
import { convertIfBech32, fromBech32, looksLikeBech32, normalizeAddress, toBech32 } from './address-text.ts';
import { fromHex } from './hex.ts';

const HEX = '6a3803d5f059902a1c6dafbc9ba4729212f7caac';
const BECH32 = 'poto1dguq840stxgz58rd477fhfrjjgf00j4vczq2nl';

test('an address is read in hex of any notation, and in Bech32 of one letter case', () => {
  assert.equal(toBech32(HEX, 'poto'), BECH32);
  for (const text of [HEX, `0X${HEX.toUpperCase()}`, BECH32, BECH32.toUpperCase()]) {
    assert.equal(normalizeAddress(text, 'poto'), HEX);
  }
  // A test vector of BIP 173. Its data is the numbers 0 to 31.
  const vector = 'abcdef1qpzry9x8gf2tvdw0s3jn54khce6mua7lmqqqxw';
  assert.equal(normalizeAddress(vector, 'abcdef'), '00443214c74254b635cf84653a56d7c675be77df');
});

test('each kind of mistake is named', () => {
  const cases: [string, RegExp][] = [
    [toBech32(HEX, 'cosmos'), /another network: its prefix is cosmos, not poto/],
    [toBech32(HEX, 'pokt').toUpperCase(), /its prefix is pokt/],
    [toBech32(HEX, 'poto1x'), /characters/],
    [`P${BECH32.slice(1)}`, /mixes upper and lower case/],
    [BECH32.slice(0, -1), /42 characters, not 43/],
    [bech32.encodeFromBytes('poto', new Uint8Array(32)), /63 characters/],
    [bech32m.encodeFromBytes('poto', fromHex(HEX)), /checksum/],
    [`${BECH32.slice(0, -1)}q`, /checksum/],
    // The Kelvin sign becomes k in lower case.
    [toBech32('b5'.repeat(20), 'poto').toUpperCase().replace('K', '\u212a'), /40 hex digits, or Bech32/],
    [` ${BECH32}`, /40 hex digits, or Bech32/],
    [HEX.slice(1), /40 hex digits, or Bech32/],
  ];
  for (const [text, message] of cases) {
    assert.throws(() => normalizeAddress(text, 'poto'), { code: 'ADDRESS_INVALID', message }, text);
  }
});

test('no address with one wrong character is accepted', () => {
  for (let at = 0; at < BECH32.length; at++) {
    for (const character of 'abcdefghijklmnopqrstuvwxyz0123456789'.replace(BECH32[at]!, '')) {
      assert.equal(fromBech32(BECH32.slice(0, at) + character + BECH32.slice(at + 1)), null);
    }
  }
});

test('hex, even with a mistake, is not taken for Bech32', () => {
  for (const text of [`a1${HEX.slice(2)}`, `a1z${HEX.slice(3)}`, `a1${HEX}`, 'alice', '10000', 'stake']) {
    assert.equal(looksLikeBech32(text), false, text);
    assert.equal(convertIfBech32(text, 'poto'), text);
  }
});

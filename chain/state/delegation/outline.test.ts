import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MAX_AMOUNT } from '../../encoding/amounts.ts';
import { toHex } from '../../encoding/hex.ts';
import { encodedDelegatorBytes, recordBytes } from '../state-size.ts';
import { type Delegator, encodeDelegator, MAX_ENTRIES, MAX_POSITIONS } from './delegator.ts';
import { addressOfDelegator, validatorsOfDelegator } from './outline.ts';

test('the addresses and the size of an encoded delegator are those of the decoded one', () => {
  for (let shift = 0; shift <= 128; shift++) {
    const amount = MAX_AMOUNT >> BigInt(shift);
    const entry = { amount, atRisk: amount, slashes: shift, release: amount >> 64n };
    const positions = Array.from({ length: MAX_POSITIONS - (shift % MAX_POSITIONS) }, (_, n) => ({
      validator: new Uint8Array(20).fill(2 * n),
      shares: amount,
      entries: Array(n % (MAX_ENTRIES + 2)).fill(entry),
    }));
    const address = new Uint8Array(20).fill(shift);
    const delegator: Delegator = { address, positions, votes: Array(shift % 3).fill({ id: 18n, option: 'no' }) };
    const encoded = encodeDelegator(delegator);
    assert.equal(addressOfDelegator(encoded), toHex(address));
    assert.deepEqual(
      validatorsOfDelegator(encoded),
      positions.map(({ validator }) => toHex(validator)),
    );
    assert.equal(encodedDelegatorBytes(encoded), recordBytes('delegator', delegator));
  }
});

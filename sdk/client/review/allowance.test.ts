import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toBech32 } from '#chain/encoding/address-text.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { allowanceFor, withoutAllowed } from './allowance.ts';

const ADDRESS = 'a1b2'.repeat(10);

test('an allowance needs no quotes, and covers only its own subject', async () => {
  const text = fc.string({ unit: 'grapheme' });
  await fc.assert(
    fc.property(text, text, (subject, other) => {
      fc.pre(subject.toLowerCase() !== other.toLowerCase());
      const hazards = [subject, other].map((one) => ({ code: 'PARAM_RISK', subject: one }));
      const allowance = allowanceFor(hazards[0]!);
      assert.match(allowance, /^[\w.:=+@/%-]+$/);
      assert.deepEqual(withoutAllowed(hazards, [allowance]), [hazards[1]]);
    }),
  );
});

test('every spelling of an address names the same hazard, and a mistyped one does not', () => {
  const spellings = [ADDRESS, `0x${ADDRESS}`, ADDRESS.toUpperCase(), toBech32(ADDRESS, 'poto')];
  for (const address of spellings) {
    const hazards = [{ code: 'ADDRESS_UNSPENDABLE', subject: `${address}:5` }];
    for (const allowed of spellings) {
      assert.deepEqual(withoutAllowed(hazards, [`ADDRESS_UNSPENDABLE:${allowed}:5`]), []);
      assert.deepEqual(withoutAllowed(hazards, [`ADDRESS_UNSPENDABLE:${allowed.slice(0, -1)}0:5`]), hazards);
      assert.deepEqual(withoutAllowed(hazards, [`ADDRESS_UNKNOWN:${allowed}:5`]), hazards);
    }
  }
});

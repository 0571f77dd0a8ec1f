import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '#runtime/random.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { IndexModel } from '../../testing/index-model.ts';
import { encodeTailBlock } from './tail-block.ts';

test("a block's index row is the same with right, wrong and missing rows of its parties", async () => {
  const guesses = fc.array(fc.option(fc.oneof(fc.nat(20), fc.nat(65_535)), { freq: 2 }), {
    maxLength: 40,
    size: 'max',
  });
  const property = fc.property(fc.nat(), fc.nat(15), guesses, (seed, size, wrong) => {
    const block = new IndexModel(seededRandom(BigInt(seed))).add(1n, size);
    const rowOf = (party: number): number =>
      Buffer.from(block.balances).indexOf(block.receipts.parties.subarray(20 * party, 20 * party + 20)) / 36;
    const partyRows = new Uint8Array(Uint16Array.from(wrong, (row, party) => row ?? rowOf(party)).buffer);
    assert.deepEqual(encodeTailBlock({ ...block, partyRows }, block.hash), encodeTailBlock(block, block.hash));
  });
  await fc.assert(property);
});

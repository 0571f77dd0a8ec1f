import assert from 'node:assert/strict';
import { it } from 'node:test';
import fc from 'fast-check';
import { joinHashes } from '../../chain/encoding/hash-list.ts';
import { toHex } from '../../chain/encoding/hex.ts';
import { HASH_BYTES } from '../../chain/encoding/sizes.ts';
import { isInWindow, ReplayWindow, type WindowEntry, windowEntries } from './replay-window.ts';
import { StateTries } from './tries.ts';

/** For each block: how far ahead its transactions are valid; null for unbound ones. */
const chains = fc.array(fc.array(fc.option(fc.integer({ min: 0, max: 6 })), { maxLength: 4 }), { maxLength: 15 });

function keyOf(...bytes: number[]): Uint8Array {
  const key = new Uint8Array(HASH_BYTES);
  key.set(bytes);
  return key;
}

it('after each block, holds exactly the transactions that are still valid at that height', () => {
  fc.assert(
    fc.property(chains, (blocks) => {
      const window = new ReplayWindow();
      const all: WindowEntry[] = [];
      let tries = StateTries.empty();
      for (const [index, aheads] of blocks.entries()) {
        const height = BigInt(index + 1);
        const added = aheads.map((ahead, number): WindowEntry => {
          const validUntilHeight = ahead === null ? 0n : height + BigInt(ahead);
          return { replayKey: keyOf(index, number), validUntilHeight, bytes: Uint8Array.of(1) };
        });
        tries = tries.update({ transactions: windowEntries(height, window.lastAt(height - 1n), added) });
        window.add(height, added);
        window.advance(height);
        all.push(...added);
        const expected = all.filter((entry) => isInWindow(entry, height));
        assert.equal(tries.size('transactions'), expected.length);
        const keys = expected.map(({ replayKey }) => replayKey);
        assert.deepEqual(
          tries.replayed(joinHashes(all.map(({ replayKey }) => replayKey))).map((place) => all[place]!.replayKey),
          keys,
        );
      }
      // A rebuild from the rows gives the same trie.
      const height = BigInt(blocks.length);
      const rebuilt = StateTries.empty().update({ transactions: windowEntries(height, [], all) });
      assert.equal(toHex(rebuilt.stateHash), toHex(tries.stateHash));
    }),
    { numRuns: 60 },
  );
});

it('does not retain a message in memory through the keys that it carried', () => {
  const message = new Uint8Array(1_000_000).fill(7);
  const replayKey = message.subarray(500, 500 + HASH_BYTES);
  const window = new ReplayWindow();
  window.add(1n, [{ replayKey, validUntilHeight: 9n, bytes: message }]);
  const [kept] = window.lastAt(9n);
  assert.deepEqual(new Uint8Array(kept!), new Uint8Array(replayKey));
  assert.ok(kept!.buffer.byteLength <= Buffer.poolSize, `${kept!.buffer.byteLength} bytes`);
});

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { MAX_AMOUNT } from '#chain/encoding/amounts.ts';
import { encodeAccount } from '#chain/state/account.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { accountEntries } from './entries.ts';

const powers = (base: bigint, count: number) => Array.from({ length: count }, (_, power) => base ** BigInt(power));

it('writes the bytes of `encodeAccount`, for amounts of every length', async () => {
  const edges = [...powers(10n, 39), ...powers(2n, 128), 9_007_199_000_000_000n].flatMap((edge) => [edge - 1n, edge]);
  const random = await fc.sample(fc.tuple(fc.bigInt(0n, MAX_AMOUNT), fc.nat(127)), { seed: 1, numRuns: 500 });
  const amounts = [...edges, MAX_AMOUNT, ...random.map(([amount, shift]) => amount >> BigInt(shift))];
  const rows = amounts.map((amount, index) => ({ address: new Uint8Array(20).map((_, at) => index * 7 + at), amount }));
  const entries = accountEntries(rows);
  const target = new Uint8Array(1 + entries.maxValueBytes);
  for (const [index, row] of rows.entries()) {
    assert.deepEqual(target.slice(1, entries.writeValue(index, target, 1)), new Uint8Array(encodeAccount(row)));
  }
});

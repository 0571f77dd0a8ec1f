import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { IbcChange } from '#chain/ibc/entries.ts';
import { consensusStatePrefix, packetKey } from '#chain/ibc/paths.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { IbcState } from './ibc-state.ts';

const PREFIXES = [consensusStatePrefix('07-tendermint-1', 0n), consensusStatePrefix('07-tendermint-10', 4n)];
const NO_TRIES = { digest: () => null };

const height = fc.bigInt(1n, 14n);
const change = fc
  .tuple(fc.constantFrom(...PREFIXES), height, fc.option(fc.uint8Array({ minLength: 1, maxLength: 2 }), { freq: 3 }))
  .map(([prefix, at, value]): IbcChange => ({ tree: 'ibc', key: `${prefix}${at}`, value }));
const changes = fc.array(change, { maxLength: 30, size: 'max' });
const series = fc.record({
  prefix: fc.constantFrom(...PREFIXES),
  lowest: fc.nat(3),
  around: fc.array(height, { maxLength: 2 }),
});

test('a read selects exactly the requested consensus states, whether they are committed or staged', async () => {
  await fc.assert(
    fc.property(changes, changes, series, change, (committed, staged, asked, { key: single }) => {
      const expected = (history: IbcChange[]) => {
        const model = new Map(history.map(({ key, value }) => [key, value]));
        const all = Array.from({ length: 15 }, (_, at) => BigInt(at)).filter((at) => model.get(asked.prefix + at));
        const near = asked.around.flatMap((at) => [all.findLast((h) => h < at), at, all.find((h) => h > at)]);
        const keys = [single, ...[...all.slice(0, asked.lowest), ...near, all.at(-1)].map((at) => asked.prefix + at)];
        return [...new Set(keys)].flatMap((key) => (model.get(key) ? `${key}=${model.get(key)}` : [])).sort();
      };
      const found = (state: IbcState) =>
        state
          .read({ keys: [{ tree: 'ibc', key: single }], series: [asked] }, NO_TRIES)
          .map(({ key, value }) => `${key}=${value}`)
          .sort();
      const base = new IbcState();
      base.apply(committed);
      const branch = new IbcState(base);
      branch.apply(staged);
      assert.deepEqual(found(branch), expected([...committed, ...staged]));
      assert.deepEqual(found(base), expected(committed));
      base.apply(staged);
      assert.deepEqual(found(base), found(branch));
    }),
  );
});

test('the data of an open packet is not kept, but its size is, also for a staged branch', () => {
  const packet = { tree: 'token', key: packetKey('channel-0', 1n) } as const;
  const base = new IbcState();
  base.apply([{ ...packet, value: new Uint8Array(61_000) }]);
  assert.throws(() => base.read({ keys: [packet], series: [] }, NO_TRIES), /not kept in memory/);
  const branch = new IbcState(base);
  assert.equal(branch.bytesOf(packet, { digest: () => new Uint8Array(32) }), 60 * 256);
  assert.equal(branch.bytesOf(packet, NO_TRIES), 0);
});

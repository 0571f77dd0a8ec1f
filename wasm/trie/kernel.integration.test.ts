import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { hasCode, KERNEL_TRAP } from '#runtime/errors.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { toHex } from '../bytes.ts';
import { vectorBuild } from '../kernel.ts';
import { PlainTrie } from '../testing/plain-trie.ts';
import { type EntrySource, SparseMerkleTrie, type TrieEntry, TrieKernel, type TrieOptions } from './trie.ts';

const text = (value: string): Uint8Array => new TextEncoder().encode(value);
const random = (seed: string): Uint8Array => Uint8Array.from(createHash('sha256').update(seed).digest());

/** Arbitrary paths, and paths with long common prefixes, so that branches skip up to 255 levels. */
const pathArbitrary = fc
  .record({ shared: fc.nat({ max: 255 }), rest: fc.nat({ max: 3 }), fill: fc.constantFrom(0, 0xff) })
  .map(({ shared, rest, fill }) => {
    const path = new Uint8Array(32).fill(fill);
    path[shared >> 3]! ^= 0x80 >> (shared & 7);
    path[31]! ^= rest;
    return path;
  });
const keyArbitrary = fc.oneof(
  pathArbitrary,
  fc.uint8Array({ minLength: 32, maxLength: 32 }),
  fc.nat({ max: 20 }).map((n) => random(String(n))),
);
/** Lengths around the inline limit and the smallest block, and longer than a chunk of blocks. */
const valueArbitrary = fc.oneof(
  fc.uint8Array({ minLength: 1, maxLength: 4 }),
  fc.constantFrom(31, 32, 33, 64, 65, 300, 5000).map((length) => new Uint8Array(length).fill(length)),
);
const entryArbitrary: fc.Arbitrary<TrieEntry> = fc.record({
  key: keyArbitrary,
  value: fc.option(valueArbitrary, { freq: 3 }),
  weight: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
});
const optionsArbitrary: fc.Arbitrary<TrieOptions> = fc.record({
  sum: fc.boolean(),
  valueHasher: fc.constantFrom('sha256' as const, 'none' as const),
  pathHasher: fc.constantFrom('sha256' as const, 32, 31, 4),
});
interface Step {
  /** The index of the live trie that the step starts from. */
  from: number;
  how: 'update' | 'advance' | 'release';
  entries: TrieEntry[];
}

const stepArbitrary: fc.Arbitrary<Step> = fc.record({
  from: fc.nat(),
  how: fc.constantFrom('update' as const, 'advance' as const, 'release' as const),
  entries: fc.oneof(
    fc.array(entryArbitrary, { maxLength: 8 }),
    fc.array(entryArbitrary, { minLength: 80, maxLength: 120 }),
  ),
});

/** A trie of the kernel and its reference model. */
interface Pair {
  trie: SparseMerkleTrie;
  plain: PlainTrie;
}

function assertSame({ trie, plain }: Pair, entries: readonly TrieEntry[]): void {
  assert.equal(toHex(trie.root), toHex(plain.root));
  assert.equal(trie.size, plain.size);
  for (const { key } of entries) {
    assert.equal(trie.has(key), plain.has(key));
    assert.deepEqual(trie.prove(key), plain.prove(key));
    const path = key.slice(0, plain.pathBytes);
    assert.deepEqual(trie.proveClosest(path), plain.proveClosest(path));
  }
}

/** Returns false if memory was full, in which case nothing has changed. */
function takeStep(live: Pair[], { from, how, entries }: Step): boolean {
  const index = from % live.length;
  const { trie, plain } = live[index]!;
  if (how === 'release' && live.length > 1) {
    trie.release();
    live.splice(index, 1);
    return true;
  }
  try {
    if (how === 'update') live.push({ trie: trie.update(entries), plain: plain.update(entries) });
    else live[index] = { trie: trie.advance(entries), plain: plain.update(entries) };
    return true;
  } catch (error) {
    assert.ok(hasCode(error, 'TRIE_MEMORY_FULL'), String(error));
    return false;
  }
}

for (const build of new Set(['plain', vectorBuild()] as const)) {
  const kernelOf = (options: TrieOptions, maxBytes?: number): TrieKernel =>
    new TrieKernel(options, maxBytes === undefined ? { build } : { build, maxBytes });

  /** Runs random steps on the live tries, and compares each with its model. Returns how often memory was full. */
  const runTwins = async (length: number, numRuns: number, maxBytes?: number): Promise<number> => {
    const arenas = new Map<string, TrieKernel>();
    let refusals = 0;
    await fc.assert(
      fc.property(
        optionsArbitrary,
        fc.array(stepArbitrary, { minLength: length >> 1, maxLength: length }),
        (options, steps) => {
          const name = JSON.stringify(options);
          const kernel = arenas.get(name) ?? kernelOf(options, maxBytes);
          arenas.set(name, kernel);
          const before = { leaves: kernel.usage.leaves, branches: kernel.usage.branches };
          const live: Pair[] = [{ trie: SparseMerkleTrie.empty(kernel), plain: PlainTrie.empty(options) }];
          for (const step of steps) {
            if (!takeStep(live, step)) refusals++;
            for (const pair of live.slice(-2)) assertSame(pair, step.entries.slice(0, 3));
          }
          for (const pair of live) assertSame(pair, []);
          for (const { trie } of live) trie.release();
          const { leaves, branches, bytes } = kernel.usage;
          assert.deepEqual({ leaves, branches }, before);
          assert.ok(maxBytes === undefined || bytes <= maxBytes);
        },
      ),
      { numRuns },
    );
    return refusals;
  };

  test(`${build}: branches, rewinds and releases like the plain trie, and frees released memory`, async () => {
    await runTwins(12, 75);
  });

  test(`${build}: the same holds when the memory fills up repeatedly`, async () => {
    // Room for the input, the sort, and four chunks of leaves, branches and blocks.
    const maxBytes = kernelOf({}).usage.bytes + 262_144 + 8_192 + 4 * 65_536;
    assert.ok((await runTwins(40, 30, maxBytes)) > 0);
  });

  test(`${build}: many entries: sorted and unsorted, duplicated, packed and unpacked`, () => {
    const keys = Array.from({ length: 3000 }, (_, i) => random(`key ${i % 2900}`));
    // Paths that share up to 28 bytes, so that the sort has to compare later words.
    const near = Array.from({ length: 300 }, (_, i) => {
      const key = new Uint8Array(32).fill(7);
      key.set(random(String(i)).subarray(0, 2), i % 2 === 0 ? 28 : 4);
      return key;
    });
    for (const options of [{}, { sum: true }, { pathHasher: 32, valueHasher: 'none' as const }]) {
      const entries = [...keys, ...near].map((key, i) => ({ key, value: random(`value ${i}`), weight: BigInt(i) }));
      const expected = PlainTrie.empty(options).update(entries);
      const kernel = kernelOf(options);
      const trie = SparseMerkleTrie.empty(kernel).update(entries);
      assert.equal(toHex(trie.root), toHex(expected.root));
      const packed = SparseMerkleTrie.empty(kernel).advancePacked({
        count: entries.length,
        keys: Buffer.concat(entries.map(({ key }) => key)),
        keyBytes: 32,
        values: Buffer.concat(entries.map(({ value }) => value)),
        valueBytes: 32,
        weights: BigUint64Array.from(entries, ({ weight }) => weight),
      });
      assert.equal(toHex(packed.root), toHex(expected.root));
      const half = entries.filter((_, i) => i % 2 === 0).map(({ key }) => ({ key, value: null }));
      const halved = toHex(expected.update(half).root);
      assert.equal(toHex(trie.update(half).root), halved);
      assert.equal(toHex(packed.advance(half).root), halved, 'in place');
    }
  });

  test(`${build}: a trie built by reading another in order is identical`, () => {
    for (const options of [{}, { sum: true }, { valueHasher: 'none' as const, pathHasher: 20 }]) {
      const entries = Array.from({ length: 2000 }, (_, i) => ({
        key: random(`${i}`),
        value: text(`value ${i} ${'x'.repeat(i % 50)}`),
        weight: BigInt(i),
      }));
      const kernel = kernelOf(options);
      const trie = SparseMerkleTrie.empty(kernel).advance(entries);
      const leaves = entries
        .map(({ key, weight }) => {
          const path = kernel.path(key);
          const stored = trie.get(key)!;
          return { path, stored: options.sum ? stored.subarray(0, -16) : stored, weight };
        })
        .sort((a, b) => Buffer.compare(a.path, b.path));
      const middle = leaves.length >> 1;
      const imported = SparseMerkleTrie.empty(kernel).import(leaves.slice(0, middle)).import(leaves.slice(middle));
      assert.equal(toHex(imported.root), toHex(trie.root));
      assert.equal(imported.size, trie.size);
    }
    const empty = SparseMerkleTrie.empty(kernelOf({}));
    assert.throws(() => empty.import([{ path: new Uint8Array(31), stored: new Uint8Array(32) }]), {
      code: 'TRIE_KEY_INVALID',
    });
    assert.throws(() => empty.import([{ path: new Uint8Array(32), stored: new Uint8Array(31) }]), {
      code: 'TRIE_VALUE_INVALID',
    });
  });

  test(`${build}: entries from a source give the same root as entries in an array`, () => {
    // The long values end batches early, and the empty ones delete.
    const valueAt = (i: number) => text('v'.repeat(i % 100 === 1 ? 40_000 : i % 70));
    const keys = Array.from({ length: 2_500 }, (_, i) => random(String(i)));
    const before = SparseMerkleTrie.empty(kernelOf({})).update(keys.map((key) => ({ key, value: key })));
    const source: EntrySource = {
      length: keys.length,
      keyBytes: 32,
      maxValueBytes: 40_000,
      writeKey: (i, target, at) => target.set(keys[i]!, at),
      writeValue(i, target, at) {
        target.set(valueAt(i), at);
        return at + valueAt(i).length;
      },
    };
    const expected = before.update(keys.map((key, i) => ({ key, value: i % 70 === 0 ? null : valueAt(i) })));
    assert.equal(toHex(before.update(source).root), toHex(expected.root));
    assert.throws(() => SparseMerkleTrie.empty(kernelOf({ sum: true })).update(source), {
      code: 'TRIE_OPTIONS_INVALID',
    });
  });

  test(`${build}: at the memory limit an update fails, and the trie stays unchanged and usable`, () => {
    for (const options of [{}, { valueHasher: 'none' as const }]) {
      const kernel = kernelOf(options, 2_000_000);
      const other = SparseMerkleTrie.empty(kernel).advance(
        Array.from({ length: 1000 }, (_, j) => ({ key: random(`other ${j}`), value: new Uint8Array(j % 200) })),
      );
      let trie = SparseMerkleTrie.empty(kernel);
      const grow = (): void => {
        for (let i = 0; ; i++) {
          const entries = Array.from({ length: 500 }, (_, j) => ({
            key: random(`${i} ${j}`),
            value: new Uint8Array(j % 200).fill(j),
          }));
          const next = i % 2 === 0 ? trie.advance(entries) : trie.update(entries);
          trie.release();
          trie = next;
        }
      };
      assert.throws(grow, { code: 'TRIE_MEMORY_FULL' });
      assert.ok(trie.size >= 1000, `${trie.size} leaves`);
      assert.ok(kernel.usage.bytes <= 2_000_000);
      assert.ok(trie.has(random('0 0')));
      const before = toHex(trie.root);
      assert.throws(
        () => trie.update(Array.from({ length: 50_000 }, (_, i) => ({ key: random(`${i}`), value: null }))),
        {
          code: 'TRIE_MEMORY_FULL',
        },
      );
      assert.equal(toHex(trie.root), before);
      // Memory that another trie frees is reused.
      other.release();
      const smaller = trie.advance(Array.from({ length: 500 }, (_, j) => ({ key: random(`0 ${j}`), value: null })));
      const again = smaller.update([{ key: text('a'), value: text('b') }]);
      assert.equal(again.size, smaller.size + 1);
    }
  });

  test(`${build}: a trie that was released, or whose kernel aborted, reports an error`, () => {
    const kernel = kernelOf({});
    const trie = SparseMerkleTrie.empty(kernel).update([{ key: text('a'), value: text('b') }]);
    trie.release();
    trie.release();
    assert.throws(() => trie.root, { code: 'TRIE_RELEASED' });
    assert.throws(() => trie.update([]), { code: 'TRIE_RELEASED' });
    assert.throws(() => kernel.release(0x7fff_fff0), { code: KERNEL_TRAP });
    assert.equal(kernel.isSound, false);
    assert.throws(() => SparseMerkleTrie.empty(kernel).update([]), /trie kernel, \w+: 0 leaves/);
  });
}

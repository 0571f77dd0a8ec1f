import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { bestBuild, vectorBuild } from '../kernel.ts';
import {
  bytes,
  type Case,
  expected,
  RFC_8032,
  signed,
  smallOrderCases,
  tamperedCases,
  torsionCases,
} from '../testing/ed25519-cases.ts';
import { Ed25519Kernel, withEd25519Kernel } from './kernel.ts';
import type { SignedMessage } from './verify-format.ts';

const BUILDS = [...new Set(['plain', vectorBuild(), bestBuild()] as const)];
/** The maximum batch size of the kernel. */
const ITEMS_MAX = 4096;

const rfcCases: Case[] = RFC_8032.map(([, publicKey, message, signature], i) => ({
  name: `RFC 8032, ${i + 1}`,
  publicKey: bytes(publicKey),
  message: bytes(message),
  signature: bytes(signature),
}));
const cases = [...rfcCases, ...torsionCases(), ...tamperedCases(), ...smallOrderCases()];
const verdicts = cases.map(expected);

test('the cases include both valid and invalid signatures', () => {
  const valid = verdicts.filter(Boolean).length;
  // Two tampered cases stay valid: the unchanged one, and all zeros (a small-order key).
  assert.equal(valid, RFC_8032.length + 30 + 2 + 196);
});

/** Many signatures by few keys. They are made once, because signing is slower than verifying. */
const many = Array.from({ length: 700 }, (_, i) =>
  signed(
    new Uint8Array(32).fill(i % 90),
    Uint8Array.from({ length: i % 300 }, (_, j) => i + j),
  ),
);

/** Makes the items at these indices invalid. */
function spoiled(items: readonly SignedMessage[], indices: readonly number[]): SignedMessage[] {
  return items.map((item, i) =>
    indices.includes(i) ? { ...item, message: Uint8Array.from([...item.message, 1]) } : item,
  );
}

for (const build of BUILDS) {
  const kernel = new Ed25519Kernel(build);
  const one = ({ publicKey, message, signature }: SignedMessage): boolean =>
    kernel.verify(publicKey, message, signature);

  test(`${build}: every case alone, twice, and in pairs`, () => {
    cases.forEach((item, i) => {
      assert.equal(one(item), verdicts[i], item.name);
      assert.equal(one(item), verdicts[i], `${item.name}, with its key known`);
      const next = (i * 31 + 7) % cases.length;
      assert.deepEqual(kernel.verifyBatch([item, cases[next] as Case]), [verdicts[i], verdicts[next]], item.name);
    });
  });

  test(`${build}: all cases in one batch, and only the valid ones`, () => {
    assert.deepEqual(kernel.verifyBatch(cases), verdicts);
    const valid = cases.filter((_, i) => verdicts[i]);
    assert.ok(kernel.verifyBatch(valid).every(Boolean));
    assert.ok(kernel.verifyAll(valid));
    assert.ok(kernel.verifyAll([...valid, ...valid]));
    cases.forEach((item, i) => {
      assert.equal(kernel.verifyAll([item]), verdicts[i], item.name);
      if (!verdicts[i]) assert.equal(kernel.verifyAll([...valid, item]), false, `${item.name}, among valid ones`);
    });
    assert.deepEqual(kernel.verifyBatch([]), []);
  });

  test(`${build}: the sum of buckets is exact for unusual points, with full and with mostly empty buckets`, () => {
    // `verifyBatch` would hide a wrong sum, by verifying smaller parts.
    const items = [...cases.filter((_, i) => verdicts[i]), ...many];
    for (const random of [randomBytes, (length: number) => new Uint8Array(length).fill(0x85)]) {
      assert.ok(kernel.verifyAll(items, random));
      assert.ok(!kernel.verifyAll(spoiled(items, [items.length - 1]), random));
    }
  });

  test(`${build}: additions pair up for any count, bucket and sign, also with small-order and equal points`, async () => {
    const unusual = cases.filter((_, i) => verdicts[i]);
    // Coefficients of 16 equal bytes, in a short cycle, send runs of points to the same few buckets.
    const cycles = fc.array(fc.constantFrom(0x01, 0x7a, 0x85, 0xfe), { minLength: 1, maxLength: 5 });
    await fc.assert(
      fc.property(cycles, (cycle) => {
        const random = (length: number) => Uint8Array.from({ length }, (_, at) => cycle[(at >> 4) % cycle.length]!);
        const items = unusual.flatMap((item, i) => [many[i]!, many[i]!, item]);
        assert.ok(kernel.verifyAll(items, random));
        assert.ok(kernel.verifyAll(items.slice(1), random));
        assert.ok(!kernel.verifyAll(spoiled(items, [items.length - 2]), random));
      }),
      { numRuns: 5 },
    );
  });

  test(`${build}: repeated single verification with the same keys`, () => {
    const items = spoiled(many, [600, 650]);
    assert.deepEqual(
      items.flatMap((item, i) => (one(item) ? [] : [i])),
      [600, 650],
    );
  });

  test(`${build}: random keys, messages, and changes`, async () => {
    const change = fc.option(fc.record({ part: fc.nat({ max: 2 }), at: fc.nat(), bit: fc.nat({ max: 7 }) }));
    const seed = fc.uint8Array({ minLength: 32, maxLength: 32 });
    await fc.assert(
      fc.property(seed, fc.uint8Array({ maxLength: 600 }), change, (seed, message, change) => {
        const item = signed(seed, message);
        const changed = [item.publicKey, item.message, item.signature][change?.part ?? 0] as Uint8Array;
        if (change !== null && changed.length > 0) changed[change.at % changed.length]! ^= 1 << change.bit;
        const intact = change === null || changed.length === 0;
        // Noble is slow, and is needed only for a changed signature.
        assert.equal(one(item), intact || expected(item));
      }),
      { numRuns: 60 },
    );
  });

  test(`${build}: any mixture gives the verdicts of single verification`, async () => {
    const indices = fc.array(fc.nat({ max: cases.length - 1 }), { maxLength: 40 });
    await fc.assert(
      fc.property(indices, (indices) => {
        const items = indices.map((i) => cases[i] as Case);
        assert.deepEqual(
          kernel.verifyBatch(items),
          indices.map((i) => verdicts[i]),
        );
        assert.equal(
          kernel.verifyAll(items),
          indices.every((i) => verdicts[i]),
        );
      }),
      { numRuns: 60 },
    );
  });

  test(`${build}: invalid signatures at random positions in batches of all sizes`, async () => {
    const indices = fc.array(fc.nat({ max: many.length - 1 }), { maxLength: 6 });
    const size = fc.oneof(fc.nat({ max: 20 }), fc.nat({ max: many.length }));
    await fc.assert(
      fc.property(size, indices, (size, indices) => {
        const items = spoiled(many, indices).slice(0, size);
        assert.deepEqual(
          kernel.verifyBatch(items),
          items.map((_, i) => !indices.includes(i)),
        );
      }),
      { numRuns: 12 },
    );
  });

  test(`${build}: more signatures than one kernel batch, with known and unknown keys, most of them invalid`, () => {
    const flood = Array.from({ length: ITEMS_MAX + 200 }, () => ({
      publicKey: Uint8Array.from(randomBytes(32)),
      message: new Uint8Array(1),
      // An invalid signature whose S is below L.
      signature: Uint8Array.from(randomBytes(64), (byte, i) => (i === 63 ? 0 : byte)),
    }));
    const indices = [0, 1, ITEMS_MAX - 1, ITEMS_MAX, flood.length - 1];
    indices.forEach((index, i) => {
      flood[index] = many[i] as (typeof flood)[number];
    });
    assert.deepEqual(
      kernel.verifyBatch(flood),
      flood.map((_, i) => indices.includes(i)),
    );
    assert.ok(kernel.verifyBatch(many).every(Boolean));
  });

  test(`${build}: keys that are restored from their remembered roots give the same results`, () => {
    const key = (i: number): Uint8Array => Uint8Array.from({ length: 32 }, (_, j) => (j < 2 ? i >> (8 * j) : 7));
    // These evict all other cached points. An R with y = 2 is not a point, so nothing is verified.
    const signature = new Uint8Array(64).with(0, 2);
    const others = Array.from({ length: 3 * ITEMS_MAX }, (_, i) => ({ publicKey: key(i), message: key(0), signature }));
    const items = [...cases, ...many.slice(0, 90)];
    const results = [...verdicts, ...new Array<boolean>(90).fill(true)];
    assert.deepEqual(kernel.verifyBatch(items), results);
    assert.ok(!kernel.verifyBatch(others).includes(true));
    assert.deepEqual(kernel.verifyBatch(items), results);
  });

  test(`${build}: full batches`, () => {
    const items = Array.from({ length: ITEMS_MAX }, (_, i) => many[i % many.length] as SignedMessage);
    assert.ok(kernel.verifyBatch(items).every(Boolean));
    const bad = [17, 2000, 4095];
    assert.deepEqual(
      kernel.verifyBatch(spoiled(items, bad)).flatMap((verdict, i) => (verdict ? [] : [i])),
      bad,
    );
  });

  test(`${build}: messages that fill the memory, or do not fit it`, () => {
    const lengths = [5, 700_000, 700_000, 3, 2 ** 20 - 5, 5, 2 ** 20, 2 ** 20 + 1, 7, 0];
    const items = lengths.map((length, i) => signed(new Uint8Array(32).fill(i), new Uint8Array(length).fill(i)));
    assert.deepEqual(
      kernel.verifyBatch(items),
      lengths.map(() => true),
    );
    assert.deepEqual(
      kernel.verifyBatch(spoiled(items, [1, 7])),
      lengths.map((_, i) => i !== 1 && i !== 7),
    );
  });

  test(`${build}: the extreme coefficients`, () => {
    // All ones carries through every digit. All zeros would check nothing, so real coefficients are random.
    for (const byte of [255, 0x80, 1]) {
      const fixed = (length: number): Uint8Array => new Uint8Array(length).fill(byte);
      assert.deepEqual(kernel.verifyBatch(spoiled(many.slice(0, 300), [3]), fixed)[3], false);
      assert.ok(kernel.verifyBatch(many, fixed).every(Boolean));
    }
    const zeros = (length: number): Uint8Array => new Uint8Array(length);
    assert.ok(kernel.verifyBatch(spoiled(many.slice(0, 4), [3]), zeros).every(Boolean));
  });
}

test('the kernel of this thread is created once, and again after a failure', () => {
  const first = withEd25519Kernel((kernel) => kernel);
  assert.equal(
    withEd25519Kernel((kernel) => kernel),
    first,
  );
  assert.throws(() => withEd25519Kernel(() => assert.fail('a trap')), { code: 'KERNEL_FAILED' });
  assert.notEqual(
    withEd25519Kernel((kernel) => kernel),
    first,
  );
});

test('a stack overflow anywhere in the kernel leaves no corrupt point behind', () => {
  let tries = 0;
  let overflows = 0;
  const dive = (): void => {
    try {
      dive();
    } catch {
      // This is the deepest frame. The code below runs at every depth as the stack unwinds.
    }
    if (tries === 400) return;
    const { publicKey, message, signature } = many[tries++] as SignedMessage;
    try {
      withEd25519Kernel((kernel) => kernel.verify(publicKey, message, signature));
    } catch {
      overflows++;
    }
  };
  dive();
  assert.ok(overflows > 0);
  assert.ok(withEd25519Kernel((kernel) => kernel.verifyBatch(many)).every(Boolean));
});

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { hashMany } from '../hash/hash-many.ts';
import { concatBytes, toArrays } from '../slices.ts';
import { publicKeyOf, sign, verifySlices } from './ed25519.ts';
import type { SignedMessage, SignedSlices } from './verify-format.ts';
import { VerifyPool, type VerifyPoolOptions } from './verify-pool.ts';

const seed = new Uint8Array(32).fill(7);
const publicKey = publicKeyOf(seed);

function signed(i: number): SignedMessage {
  const message = new TextEncoder().encode(`message ${i}`);
  return { publicKey, message, signature: sign(seed, message) };
}

/** Puts the key and the signature at a different place in each message, and a byte between the messages. */
function pack(items: readonly SignedMessage[]): SignedSlices {
  const gaps = Uint32Array.from(items, ({ message }, i) => i % (message.length + 1));
  const spacer = Uint8Array.of(9);
  const parts = items.map(({ publicKey: key, message, signature }, i) =>
    concatBytes([spacer, message.subarray(0, gaps[i]), spacer, signature, key, message.subarray(gaps[i])]),
  );
  const ends = Uint32Array.from(parts, ({ length }) => length);
  for (let i = 1; i < ends.length; i++) ends[i]! += ends[i - 1]!;
  const starts = ends.map((end, i) => end - parts[i]!.length + 1);
  return { bytes: concatBytes(parts), starts, ends, gaps, gapBytes: 97, signatureAt: 1, keyAt: 65 };
}

const valid = (count: number): SignedSlices => pack(Array.from({ length: count }, (_, i) => signed(i)));
const ones = (count: number): Uint8Array => new Uint8Array(count).fill(1);

function poolFor(context: TestContext, options: Partial<VerifyPoolOptions> = {}): VerifyPool {
  const pool = new VerifyPool({ threads: 2, clock: new VirtualClock(), onFailure: assert.ifError, ...options });
  context.after(() => pool.close());
  return pool;
}

/** Slices of 0 to 6 bytes with gaps between them. */
function slices(count: number) {
  const starts = Uint32Array.from({ length: count }, (_, i) => 8 * i + 1);
  return {
    bytes: Uint8Array.from({ length: 8 * count }, (_, i) => i * 7),
    starts,
    ends: starts.map((at, i) => at + (i % 7)),
  };
}

test('results are returned in order, even if some signatures are invalid', async (context) => {
  const pool = poolFor(context);
  const items = Array.from({ length: 150 }, (_, i) => signed(i));
  const expected = ones(150);
  const spoil = (i: number, change: Partial<SignedMessage>): void => {
    items[i] = { ...(items[i] as SignedMessage), ...change };
    expected[i] = 0;
  };
  spoil(3, { message: new Uint8Array(0) });
  spoil(74, { publicKey: new Uint8Array(32).fill(2) });
  spoil(75, { signature: new Uint8Array(64).fill(255) });
  spoil(149, { signature: new Uint8Array(64) });
  assert.deepEqual(await pool.verify(pack(items)), expected);
  assert.deepEqual(verifySlices(pack(items)), expected);
  assert.deepEqual(await pool.hash('sha3-256', slices(5_000)), hashMany('sha3-256', toArrays(slices(5_000))));
  assert.equal(pool.ready, true);
});

test('signed slices may be more and longer than the kernel takes at once', () => {
  const items = new Array<SignedMessage>(4_098).fill(signed(0));
  items[4_096] = { ...signed(1), message: Uint8Array.of(1) };
  for (const [at, length] of [600_000, 600_000, 1 << 20, 1 << 20].entries()) {
    const message = new Uint8Array(length).fill(at);
    items[5 + at] = { publicKey, message, signature: sign(seed, message) };
  }
  items[8]!.message[99] = 0;
  assert.deepEqual(verifySlices(pack(items)), ones(4_098).with(8, 0).with(4_096, 0));
});

test('a full queue rejects work, and signals this in advance', async (context) => {
  const pool = poolFor(context);
  const half = pool.hash('sha256', slices(20_000));
  assert.equal(pool.ready, false);
  await assert.rejects(pool.hash('sha256', slices(20_001)), { code: 'VERIFY_QUEUE_FULL' });
  const abandoned = assert.rejects(half, { code: 'VERIFY_POOL_CLOSED' });
  await pool.close();
  await abandoned;
  await assert.rejects(pool.verify(valid(1)), { code: 'VERIFY_POOL_CLOSED' });
});

test('a suspension of the process does not count against the threads', async (context) => {
  const clock = new VirtualClock();
  const result = poolFor(context, { clock }).verify(valid(1));
  // A process that resumes runs its overdue timer before its threads can respond.
  clock.step();
  assert.deepEqual(await result, ones(1));
});

test('the worker has no default export, with which a thread that ends while it loads can abort the process', async () => {
  assert.deepEqual(Object.keys(await import('./verify-worker.ts')), ['runTask']);
});

/** A worker module with this text until `repair` is called, and the real one afterwards. */
function faultyWorker(source: string) {
  const directory = temporaryDirectory();
  const path = join(directory, 'worker.mjs');
  writeFileSync(path, source);
  const real = JSON.stringify(new URL('./verify-worker.ts', import.meta.url).href);
  return { worker: pathToFileURL(path), repair: () => writeFileSync(path, `export * from ${real};`) };
}

/** The last two never report a failure, and are found by the deadline. */
const FAULTY_WORKERS: [string, string, boolean?][] = [
  ['cannot be loaded', 'import "./missing.js";'],
  ['throws in a task', 'export const runTask = () => { throw new Error("broken"); };'],
  ['exits in a task', 'export const runTask = () => process.exit(1);'],
  ['exits while it starts', 'process.exit(1);', true],
  ['hangs', 'export const runTask = () => { for (;;); };', true],
];

for (const [how, source, isSilent] of FAULTY_WORKERS) {
  test(`if a thread ${how}, all pending work is rejected, and the pool works again after a pause`, async (context) => {
    const clock = new VirtualClock();
    const { worker, repair } = faultyWorker(source);
    const failures: string[] = [];
    const pool = poolFor(context, { worker, clock, onFailure: ({ code }) => failures.push(code) });
    // More tasks than threads, so that some wait in a queue.
    const work = [pool.verify(valid(130)), pool.hash('sha256', slices(5_000))];
    const rejected = Promise.all(work.map((one) => assert.rejects(one, { code: 'VERIFY_POOL_FAILED' })));
    if (isSilent) await clock.advance(10_000);
    await rejected;
    assert.deepEqual([pool.ready, failures], [false, ['VERIFY_POOL_FAILED']]);
    await assert.rejects(pool.verify(valid(1)), { code: 'VERIFY_POOL_FAILED' });

    repair();
    await clock.advance(30_000);
    assert.equal(pool.ready, true);
    assert.deepEqual(await pool.verify(valid(130)), ones(130));
  });
}

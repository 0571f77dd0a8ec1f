import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { hashMany } from '../hash/hash-many.ts';
import { toArrays } from '../slices.ts';
import { publicKeyOf, sign, verifyPacked } from './ed25519.ts';
import { PackedSignatureWriter, type SignedMessage } from './verify-format.ts';
import { VerifyPool } from './verify-pool.ts';

const seed = new Uint8Array(32).fill(7);
const publicKey = publicKeyOf(seed);

function signed(i: number): SignedMessage {
  const message = new TextEncoder().encode(`message ${i}`);
  return { publicKey, message, signature: sign(seed, message) };
}

function pack(items: readonly SignedMessage[]): Uint8Array {
  const writer = new PackedSignatureWriter(
    items.length,
    items.reduce((sum, { message }) => sum + message.length, 0),
  );
  for (const item of items) {
    writer.addSigner(item.publicKey, 0, item.signature, 0);
    writer.addMessage(item.message, 0, item.message.length);
  }
  return writer.packed;
}

const valid = (count: number): Uint8Array => pack(Array.from({ length: count }, (_, i) => signed(i)));
const ones = (count: number): Uint8Array => new Uint8Array(count).fill(1);

function poolFor(context: TestContext, worker?: URL): VerifyPool {
  const pool = new VerifyPool(worker === undefined ? { threads: 2 } : { threads: 2, worker });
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
  assert.deepEqual(verifyPacked(pack(items)), expected);
  assert.deepEqual(await pool.hash('sha3-256', slices(5_000)), hashMany('sha3-256', toArrays(slices(5_000))));
  assert.equal(pool.ready, true);
});

test('packed signatures may be more than the kernel takes at once', () => {
  const items = new Array<SignedMessage>(4_098).fill(signed(0));
  items[4_096] = { ...signed(1), message: Uint8Array.of(1) };
  assert.deepEqual(verifyPacked(pack(items)), ones(4_098).with(4_096, 0));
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

/** A worker whose thread exits during the first `deaths` tasks, counted across restarts. */
function dyingWorker(context: TestContext, deaths: number): URL {
  const directory = mkdtempSync(join(tmpdir(), 'verify-pool-'));
  context.after(() => rmSync(directory, { recursive: true }));
  const source = `
    import { mkdirSync } from 'node:fs';
    import runTask from ${JSON.stringify(new URL('./verify-worker.js', import.meta.url).href)};
    export default (task) => {
      for (let i = 0; i < ${deaths}; i++) {
        try { mkdirSync(${JSON.stringify(directory)} + '/death-' + i); } catch { continue; }
        process.exit(1);
      }
      return runTask(task);
    };`;
  const path = join(directory, 'worker.mjs');
  writeFileSync(path, source);
  return pathToFileURL(path);
}

test('a thread crash loses no signature', async (context) => {
  const pool = poolFor(context, dyingWorker(context, 1));
  assert.deepEqual(await pool.verify(valid(130)), ones(130));
});

test('signatures that crash two threads are abandoned, and the pool keeps running', async (context) => {
  const pool = poolFor(context, dyingWorker(context, 2));
  await assert.rejects(pool.verify(valid(10)), { code: 'VERIFY_POOL_FAILED' });
  assert.deepEqual(await pool.verify(valid(10)), ones(10));
  assert.equal(pool.ready, true);
});

import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { type TestContext, test } from 'node:test';
import * as fc from '../testing/fast-check.ts';
import { QUEUE_BYTES } from './frame-queue.ts';
import { createChannelEnds, ThreadChannels } from './thread-channel.ts';
import type { Packet } from './wire.ts';

/** The length of a frame, and of each buffer that it moves. */
type Sizes = readonly [number, readonly number[]];

const sizes: fc.Arbitrary<Sizes> = fc.tuple(
  fc.oneof(
    { weight: 4, arbitrary: fc.nat(200) },
    fc.nat(QUEUE_BYTES / 2),
    fc.integer({ min: QUEUE_BYTES - 20, max: QUEUE_BYTES + 20 }),
  ),
  fc.oneof({ weight: 4, arbitrary: fc.constant([]) }, fc.array(fc.nat(50), { maxLength: 2 })),
);

function packetOf([length, buffers]: Sizes, number: number): Packet {
  const filled = (size: number) => new Uint8Array(size).fill(number + 1);
  return { bytes: filled(length), isBorrowed: true, moved: buffers.map((size) => filled(size).buffer) };
}

function contentOf({ bytes, range, moved }: Packet): string {
  return [bytes.subarray(range?.start, range?.end), ...moved.map((buffer) => new Uint8Array(buffer))]
    .map((one) => Buffer.from(one).toString('hex'))
    .join();
}

/** Both ends in this thread. */
function connect() {
  const ends = createChannelEnds();
  const [writer, reader] = ends.map((end) => new ThreadChannels().open(end));
  const received: string[] = [];
  let onNews = (): void => undefined;
  const closed = new Promise<void>((resolve) =>
    reader!.open((packet) => {
      received.push(contentOf(packet));
      onNews();
    }, resolve),
  );
  const until = (count: number) =>
    new Promise<void>((resolve) => {
      onNews = () => void (received.length >= count && resolve());
      onNews();
    });
  return { writer: writer!, reader: reader!, received, closed, until };
}

/** Calls `between` before each atomic operation and each use of the port, which is where two threads can interleave. */
function interceptSteps(context: TestContext, between: () => void): void {
  let isInside = false;
  const targets = [
    ...['load', 'store', 'exchange'].map((name) => [Atomics, name]),
    [MessagePort.prototype, 'postMessage'],
  ];
  for (const [owner, name] of targets as [Record<string, (...all: unknown[]) => unknown>, string][]) {
    const original = owner[name]!;
    context.after(() => Object.assign(owner, { [name]: original }));
    owner[name] = function (this: unknown, ...all) {
      if (!isInside) {
        isInside = true;
        try {
          between();
        } finally {
          isInside = false;
        }
      }
      return original.apply(this, all);
    };
  }
}

const KILLED = new Error('killed');

test('a writer that is killed at any step leaves whole frames in order, and all that it had posted', async (context) => {
  let stepsLeft = Infinity;
  interceptSteps(context, () => {
    if (--stepsLeft === 0) throw KILLED;
  });
  const steps = fc.array(fc.tuple(sizes, fc.boolean()), { minLength: 1, maxLength: 6 });
  await fc.assert(
    fc.property(steps, async (frames) => {
      for (let killAt = 1, isKilled = true; isKilled; killAt++) {
        const { writer, reader, received, closed } = connect();
        let [posted, left] = [0, killAt];
        isKilled = false;
        try {
          for (const [size, isRead] of frames) {
            stepsLeft = left;
            writer.post(packetOf(size, posted));
            [left, stepsLeft] = [stepsLeft, Infinity];
            posted++;
            if (isRead) reader.drain!();
          }
        } catch (error) {
          assert.equal(error, KILLED);
          isKilled = true;
        }
        writer.close();
        await closed;
        assert.ok(received.length === posted || received.length === posted + 1);
        assert.deepEqual(
          received,
          frames.slice(0, received.length).map(([size], at) => contentOf(packetOf(size, at))),
        );
      }
    }),
    { numRuns: 15 },
  );
});

test('every frame arrives in order and wakes the reader, wherever the steps of both ends interleave', async (context) => {
  let between = (): void => undefined;
  interceptSteps(context, () => between());
  const bursts = fc.array(fc.oneof({ weight: 3, arbitrary: fc.constant(0) }, fc.nat(3)), {
    minLength: 60,
    maxLength: 60,
  });
  const frames = fc.array(sizes, { minLength: 4, maxLength: 20 });
  await fc.assert(
    fc.property(frames, bursts, fc.boolean(), async (all, counts, isReaderInterrupted) => {
      const { writer, reader, received, until } = connect();
      let [posted, step, isPosting] = [0, 0, false];
      const post = (): void => {
        if (posted === all.length) return;
        isPosting = true;
        writer.post(packetOf(all[posted]!, posted++));
        isPosting = false;
      };
      between = () => {
        if (isPosting === isReaderInterrupted) return;
        for (let left = counts[step++] ?? 0; left > 0; left--) isPosting ? reader.drain!() : post();
      };
      // A lost wake-up leaves this waiting for nothing.
      while (received.length < all.length) {
        post();
        await until(posted);
      }
      between = () => undefined;
      writer.close();
      assert.deepEqual(
        received,
        all.map((size, at) => contentOf(packetOf(size, at))),
      );
    }),
    { numRuns: 300 },
  );
});

test('either end can close with any frames on their way, and the reader can still be drained', async () => {
  const property = fc.property(fc.array(sizes, { maxLength: 4 }), fc.boolean(), async (frames, isOwn) => {
    const { writer, reader, received, closed } = connect();
    const sent = frames.map((one, number) => contentOf(packetOf(one, number)));
    for (const [number, one] of frames.entries()) writer.post(packetOf(one, number));
    (isOwn ? reader : writer).close();
    await closed;
    reader.drain!();
    assert.deepEqual(received, isOwn ? sent.slice(0, received.length) : sent);
  });
  await fc.assert(property, { seed: 1, numRuns: 100 });
});

test('a reader that has stopped at any point never blocks the writer, and the queue survives many laps', () => {
  const { writer, reader, received } = connect();
  const packet = packetOf([1, []], 0);
  // More fresh starts than a position can count.
  for (let lap = 0; lap < 70_000; lap++) {
    (reader as unknown as { watch(): void }).watch();
    writer.post(packet);
    reader.drain!();
  }
  for (let frame = 0; frame < 2_000; frame++) writer.post(packet);
  reader.drain!();
  writer.close();
  assert.equal(received.length, 72_000);
});

test('polling lets timers run, and shows a receiver nothing of the context of a sender', async () => {
  const storage = new AsyncLocalStorage();
  const stores = new Set();
  const channels = createChannelEnds().map((end) => new ThreadChannels().open(end));
  let answers = 0;
  for (const channel of channels) {
    const answer = (): void => {
      answers++;
      stores.add(storage.getStore());
      storage.run('sender', () => channel.post(packetOf([1, []], 0)));
    };
    channel.open(answer, () => undefined);
  }
  channels[0]!.post(packetOf([1, []], 0));
  while (answers < 500) await new Promise((resolve) => setTimeout(resolve, 1));
  channels[0]!.close();
  storage.disable();
  assert.deepEqual([...stores], [undefined]);
});

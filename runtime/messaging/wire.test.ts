import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pack, unpack } from 'msgpackr/pack';
import * as fc from '../testing/fast-check.ts';
import { estimateSize, type Frame, FrameCodec, MovedBody, OP, type Packet } from './wire.ts';

const codecs = () => [new FrameCodec(), new FrameCodec()] as const;

/** The packet as another thread gets it through a port. */
function posted({ bytes, isBorrowed, moved }: Packet): Packet {
  const own = isBorrowed ? new Uint8Array(bytes) : bytes;
  return structuredClone({ bytes: own, isBorrowed: false, moved }, { transfer: [own.buffer as ArrayBuffer, ...moved] });
}

function frame(bodies: unknown[]): Frame {
  const envelopes = bodies.map((body, i) => ({
    op: OP.tell,
    type: 0,
    id: i,
    trace: 't',
    sentUs: i,
    deadlineMs: 0,
    weight: 0,
    body,
  }));
  return { from: 1, to: 2, hello: null, handled: [0, 1, 2, 3], weight: [0, 0, 0, 0], envelopes };
}

/** An object whose values are `count` objects, each of another shape. */
function shapes(first: number, count: number): object {
  const keys = Array.from({ length: count }, (_, index) => `key ${first + index}`);
  return Object.fromEntries(keys.map((key) => [key, { [key]: key, amount: 1n }]));
}

/** Often a few known shapes, and sometimes more in one message than there are ids. */
const anyShapes = fc
  .oneof(fc.tuple(fc.nat(3), fc.nat(3)), fc.tuple(fc.nat(200), fc.nat(150)))
  .map(([first, count]) => shapes(first, count));

test('any message survives a hop, with any keys and nesting', async () => {
  const [sender, receiver] = codecs();
  const value = fc.letrec((tie) => ({
    value: fc.oneof(
      fc.string(),
      fc.integer(),
      // MessagePack writes -0 as the integer 0. No message depends on the difference.
      fc.double({ noNaN: true }).map((number) => number + 0),
      fc.bigInt({ min: -(2n ** 200n), max: 2n ** 200n }),
      fc.boolean(),
      fc.constant(null),
      fc.uint8Array({ maxLength: 40 }),
      fc.array(tie('value'), { maxLength: 4 }),
      fc.dictionary(
        fc.string({ minLength: 1 }).filter((key) => !key.startsWith('__')),
        tie('value'),
        { maxKeys: 4, noNullPrototype: true },
      ),
      fc.record({ text: fc.string(), amount: fc.bigInt() }, { noNullPrototype: true }),
    ),
  })).value;
  await fc.assert(
    fc.property(fc.array(value, { maxLength: 6 }), (bodies) => {
      assert.deepEqual(receiver.decode(posted(sender.encode(frame(bodies)))), frame(bodies));
    }),
    { numRuns: 300 },
  );
});

test('both ends keep the same shapes, however many there are and whichever frames fail to encode', async () => {
  const step = fc.record({ end: fc.nat(3), body: anyShapes, action: fc.constantFrom('send', 'fail', 'deliver') });
  await fc.assert(
    fc.property(fc.array(step, { minLength: 40, maxLength: 80 }), (steps) => {
      // Two links, because the codecs of a thread share msgpackr's buffers.
      const ends = [...codecs(), ...codecs()].map((codec) => ({ codec, inbox: [] as [Packet, Frame][] }));
      const deliver = ({ codec, inbox }: (typeof ends)[number]): void => {
        for (const [bytes, sent] of inbox.splice(0)) assert.deepEqual(codec.decode(bytes), sent);
      };
      for (const { end, body, action } of steps) {
        const [{ codec }, other] = [ends[end]!, ends[end ^ 1]!];
        if (action === 'fail') assert.throws(() => codec.encode(frame([body, Symbol()])));
        other.inbox.push([posted(codec.encode(frame([body]))), frame([body])]);
        if (action === 'deliver') deliver(other);
      }
      ends.forEach(deliver);
    }),
    { numRuns: 20 },
  );
});

test('a long-lived link carries thousands of shapes, each repeatedly', () => {
  const [sender, receiver] = codecs();
  for (let first = 0; first < 2_000; first += 10) {
    // msgpackr compiles the reader of a shape after a few uses, and clears its encoder after many new shapes.
    const sent = frame([shapes(0, 3), ...Array(5).fill(shapes(first, 10))]);
    assert.deepEqual(receiver.decode(posted(sender.encode(sent))), sent);
  }
});

test('no frame is delivered after one that is lost, repeated, overtaken, cut short or from a restarted end', async () => {
  const faults: ((frames: Packet[], at: number) => Packet[])[] = [
    (frames, at) => frames.toSpliced(at, 1),
    (frames, at) => frames.toSpliced(at, 0, frames[at - 1]!),
    (frames, at) => frames.toSpliced(at, 2, frames[at + 1]!, frames[at]!),
    (frames, at) => frames.with(at, { ...frames[at]!, bytes: frames[at]!.bytes.subarray(0, -1) }),
    (frames, at) => frames.toSpliced(at, 0, posted(new FrameCodec().encode(frame([{ other: 1 }])))),
  ];
  const bodies = fc.array(anyShapes, { minLength: 6, maxLength: 6 });
  await fc.assert(
    fc.property(bodies, fc.constantFrom(...faults), fc.integer({ min: 1, max: 4 }), (sent, fault, at) => {
      const [sender, receiver] = codecs();
      const frames = sent.map((body) => posted(sender.encode(frame([body]))));
      for (const [index, bytes] of fault(frames, at).entries()) {
        if (index < at) assert.deepEqual(receiver.decode(bytes), frame([sent[index]]));
        else assert.throws(() => receiver.decode(bytes), { code: 'FRAME_MALFORMED' });
      }
    }),
    { numRuns: 50 },
  );
});

test('field names are sent only once', () => {
  const [sender] = codecs();
  const hasName = () => Buffer.from(sender.encode(frame([{ amount: 1n }])).bytes).includes('amount');
  assert.deepEqual([hasName(), hasName()], [true, false]);
});

test('a decoded frame keeps no view of borrowed bytes', () => {
  const [sender, receiver] = codecs();
  const sent = frame([{ hash: new Uint8Array(32).fill(1), list: [new Uint8Array(500).fill(2)], text: 'é'.repeat(99) }]);
  const packet = sender.encode(sent);
  const bytes = new Uint8Array(new SharedArrayBuffer(packet.bytes.length));
  bytes.set(packet.bytes);
  const received = receiver.decode({ ...packet, bytes });
  bytes.fill(0);
  assert.deepEqual(received, sent);
});

test('each buffer of a moved body arrives as a whole ArrayBuffer of its own', async () => {
  const [sender, receiver] = codecs();
  const lengths = fc.array(fc.array(fc.nat(9_000), { maxLength: 3 }), { maxLength: 4 });
  await fc.assert(
    fc.property(lengths, (bodies) => {
      const make = () =>
        frame(
          bodies.map(
            (sizes, at) =>
              new MovedBody(
                at,
                sizes.map((size) => new Uint8Array(size).fill(size)),
              ),
          ),
        );
      const received = receiver.decode(posted(sender.encode(make())));
      assert.deepEqual(received, make());
      const buffers = received.envelopes.flatMap(({ body }) => (body as MovedBody).buffers);
      assert.deepEqual(
        buffers.map(({ buffer }) => buffer.byteLength),
        bodies.flat(),
      );
    }),
  );
});

test('a large frame is packed straight into its own buffer', () => {
  const [sender] = codecs();
  const { bytes } = sender.encode(frame([new Uint8Array(60_000)]));
  assert.ok(bytes.byteLength < bytes.buffer.byteLength, 'a copy would have no spare room');
});

test('frames of any size can be transferred, carry nothing else, and leave the results of other encoders intact', async () => {
  const [sender, receiver] = codecs();
  const message = fc.tuple(fc.nat(60_000), fc.nat(6_000), fc.boolean());
  await fc.assert(
    fc.property(message, ([length, letters, failsFirst]) => {
      const body = { nested: { bytes: new Uint8Array(length).fill(7) }, text: 'x'.repeat(letters) };
      const foreign = pack({ length });
      if (failsFirst) assert.throws(() => sender.encode(frame([body, Symbol()])));
      const packet = posted(sender.encode(frame([body])));
      const { bytes } = packet;
      pack('x'.repeat(100));
      assert.deepEqual(receiver.decode(packet), frame([body]));
      const spare = new Uint8Array(bytes.buffer, bytes.length);
      assert.ok(spare.length <= bytes.length / 2 && spare.every((byte) => byte === 0));
      assert.deepEqual(unpack(foreign), { length });
    }),
  );
});

test('garbage gives a coded error', () => {
  const [, receiver] = codecs();
  assert.throws(() => receiver.decode({ bytes: Uint8Array.of(0xc1, 1, 2), isBorrowed: false, moved: [] }), {
    code: 'FRAME_MALFORMED',
  });
});

test('the weight of a message counts its bytes and its text', () => {
  const body = { list: [{ text: 'x'.repeat(700), tx: new Uint8Array(1000) }], data: new Uint8Array(500), n: 3n };
  assert.ok(estimateSize(body) > 2200);
});

import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type Stream, StreamCloseEvent, StreamMessageEvent } from '@libp2p/interface';
import { encodeFrame } from '../../formats/frame.ts';
import { VirtualClock } from '../../testing/virtual-clock.ts';
import { FramedStream } from './framed-stream.ts';

/** A stream whose other end is the test. */
class FakeStream extends EventTarget {
  status = 'open';
  writeStatus = 'writable';
  writableNeedsDrain = false;
  readonly sent: number[] = [];
  /** The slices that it accepts before it signals backpressure. */
  room = 3;

  send(data: Uint8Array): boolean {
    this.sent.push(data.length);
    this.writableNeedsDrain = --this.room <= 0;
    return !this.writableNeedsDrain;
  }

  drain(room: number): void {
    this.room = room;
    this.writableNeedsDrain = false;
    this.dispatchEvent(new Event('drain'));
  }

  abort(): void {
    this.status = 'aborted';
    this.writeStatus = 'closed';
    this.dispatchEvent(new StreamCloseEvent(true));
  }

  receive(bytes: Uint8Array): void {
    this.dispatchEvent(new StreamMessageEvent(bytes));
  }
}

function framed(clock = new VirtualClock(0)) {
  const stream = new FakeStream();
  const received: string[] = [];
  const framed = new FramedStream(stream as unknown as Stream, 1_000, clock, {
    frame: ({ kind }) => {
      received.push(`frame ${kind}`);
      if (kind === 99) throw new Error('a frame that the owner cannot take');
    },
    writable: () => received.push('writable'),
    broken: (offence) => received.push(offence),
    closed: () => received.push('closed'),
  });
  return { stream, received, framed, clock };
}

describe('a framed stream', () => {
  it('times out on a frame that trickles in, and only then', async () => {
    const { stream, received, clock } = framed();
    const frame = encodeFrame(1, new Uint8Array(500));
    for (let at = 0; at < 500; at += 100) {
      stream.receive(frame.subarray(at, at + 100));
      await clock.advance(3_000);
    }
    stream.receive(frame.subarray(500));
    assert.deepEqual(received, ['frame 1']);
    await clock.advance(100_000);
    for (let at = 0; at < 30 && stream.status === 'open'; at++) {
      stream.receive(frame.subarray(at, at + 1));
      await clock.advance(1_000);
    }
    assert.deepEqual(received, ['frame 1', 'closed', 'frame_timeout']);
    assert.equal(stream.status, 'aborted');
  });

  it('does not blame the peer for a suspension of this process', () => {
    const { stream, received, clock } = framed();
    const frame = encodeFrame(1, new Uint8Array(500));
    stream.receive(frame.subarray(0, 100));
    // A process that resumes runs its overdue timer before it reads its sockets.
    clock.step();
    stream.receive(frame.subarray(100));
    assert.deepEqual(received, ['frame 1']);
  });

  it('writes a large frame with backpressure', async () => {
    const { stream, received, framed: writer } = framed();
    writer.write(new Uint8Array(5 * 65_536 + 10));
    assert.equal(stream.sent.length, 3);
    assert.equal(writer.writable, false);
    stream.drain(2);
    assert.equal(stream.sent.length, 5);
    stream.drain(9);
    await Promise.resolve();
    assert.equal(
      stream.sent.reduce((sum, bytes) => sum + bytes),
      5 * 65_536 + 10,
    );
    assert.deepEqual(received, ['writable']);
    assert.equal(writer.writable, true);
  });

  it('is reset without throwing when its owner cannot handle a frame', () => {
    const { stream, received } = framed();
    stream.receive(encodeFrame(99, new Uint8Array(1)));
    assert.deepEqual(received, ['frame 99', 'closed', 'frame_malformed']);
    stream.receive(encodeFrame(1, new Uint8Array(1)));
    assert.equal(received.length, 3);
  });
});

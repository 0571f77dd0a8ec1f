import type { Stream } from '@libp2p/interface';
import type { Clock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { encodeFrame, type Frame } from '#runtime/formats/frame.ts';
import { FramedStream } from '#runtime/io/libp2p/framed-stream.ts';
import { MAX_REMOTE_BYTES } from '../core/remote-wire.ts';

/** The most frames in the send queue. A peer that reads none of them is treated as disconnected. */
const MAX_QUEUED = 64;
/** The time allowed for flushing the last frames. */
const FLUSH_TIMEOUT_MS = 1_000;

export interface LinkStreamEvents {
  /** If it throws, the stream is closed. */
  frame(frame: Frame): void;
  /** Reports why the stream closed. Called once, asynchronously. */
  closed(reason: string): void;
}

/** The bidirectional frame stream between node and signer, with a bounded send queue. */
export class LinkStream {
  readonly #framed: FramedStream;
  readonly #queue: Uint8Array[] = [];
  #reason = 'the other end closed it';
  #finishing = false;

  constructor(stream: Stream, clock: Clock, events: LinkStreamEvents) {
    this.#framed = new FramedStream(stream, MAX_REMOTE_BYTES, clock, {
      frame: (frame) => events.frame(frame),
      writable: () => this.#flush(),
      broken: (fault, error) => {
        this.#reason = error === undefined ? fault : toErrorRecord(error).message;
      },
      // The stream reports that it closed before it reports the error.
      closed: () => setImmediate(() => events.closed(this.#reason)),
    });
  }

  send(kind: number, payload: Uint8Array): void {
    if (this.#queue.length >= MAX_QUEUED) {
      this.close('the other end stopped reading');
      return;
    }
    this.#queue.push(encodeFrame(kind, payload));
    this.#flush();
  }

  /** Closes the stream immediately. */
  close(reason: string): void {
    this.#reason = reason;
    this.#queue.length = 0;
    this.#framed.abort(reason);
  }

  /** Closes the stream after all queued frames are sent. */
  finish(reason: string): void {
    this.#reason = reason;
    this.#finishing = true;
    this.#flush();
  }

  #flush(): void {
    while (this.#framed.writable) {
      const next = this.#queue.shift();
      if (next === undefined) {
        if (this.#finishing) this.#framed.finish(FLUSH_TIMEOUT_MS);
        return;
      }
      this.#framed.write(next);
    }
  }
}

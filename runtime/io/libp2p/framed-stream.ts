import type { Stream } from '@libp2p/interface';
import { afterAwake, type Clock } from '../../clock.ts';
import { hasCode } from '../../errors.ts';
import { type Frame, FrameReader } from '../../formats/frame.ts';

/**
 * A partial frame must complete, or grow by MIN_PROGRESS_BYTES, within this time. Otherwise the peer is stalling. A 2
 * Mbit/s link shared by a dozen peers is fast enough.
 */
const FRAME_TIMEOUT_MS = 20_000;
const MIN_PROGRESS_BYTES = 256 * 1024;
/** Bytes per write. Backpressure is checked between slices. */
const SLICE_BYTES = 64 * 1024;

/** A framing violation. `frame_malformed` also covers errors thrown by the `frame` handler. */
export type FramingFault = 'frame_too_large' | 'frame_malformed' | 'frame_timeout';

export interface FramedStreamEvents {
  /** May throw: the stream is then reset and the error reported to `broken`. */
  frame(frame: Frame): void;
  /** A frame can be written: after a write, and whenever the stream drains. */
  writable(): void;
  /** The peer broke the framing, or `frame` threw. The stream is reset already. */
  broken(fault: FramingFault, error: unknown): void;
  /** No more frames will arrive. Pending writes are still sent if the peer reads them. Called once. */
  closed(): void;
}

/** A libp2p stream of frames, in both directions, with back-pressure. Never throws. */
export class FramedStream {
  readonly #stream: Stream;
  readonly #reader: FrameReader;
  readonly #clock: Clock;
  readonly #events: FramedStreamEvents;
  #unsent: Uint8Array[] = [];
  #cancelTimeout: (() => void) | undefined;
  /** Bytes received in total, and at the last progress check. */
  #received = 0;
  #receivedThen = 0;
  #sent = 0;
  #ended = false;

  constructor(stream: Stream, maxPayloadBytes: number, clock: Clock, events: FramedStreamEvents) {
    this.#stream = stream;
    this.#reader = new FrameReader(maxPayloadBytes);
    this.#clock = clock;
    this.#events = events;
    stream.addEventListener('close', () => {
      this.#unsent = [];
      this.#end();
    });
    stream.addEventListener('end', () => this.#end());
    stream.addEventListener('drain', () => this.#pump());
    stream.addEventListener('message', ({ data }) => this.#receive(data.subarray()));
    // Deferred, so that the constructor returns before the callback runs.
    if (stream.status !== 'open') queueMicrotask(() => this.#end());
  }

  set maxPayloadBytes(bytes: number) {
    this.#reader.maxPayloadBytes = bytes;
  }

  /** True if a frame can be given to `write`. */
  get writable(): boolean {
    return this.#unsent.length === 0 && this.#stream.writeStatus === 'writable' && !this.#stream.writableNeedsDrain;
  }

  /** Bytes received so far. */
  get received(): number {
    return this.#received;
  }

  /** Bytes written to the stream so far. */
  get sent(): number {
    return this.#sent;
  }

  /** Sends a frame given as one or more buffers. What does not fit now is sent as the stream drains. */
  write(...frame: Uint8Array[]): void {
    this.#unsent = frame;
    this.#pump();
  }

  /** Half-closes the stream after all data is sent. */
  finish(timeoutMs: number): void {
    this.#stream.close({ signal: AbortSignal.timeout(timeoutMs) }).catch((error: Error) => this.#stream.abort(error));
  }

  abort(reason: string): void {
    this.#stream.abort(new Error(reason));
  }

  #pump(): void {
    try {
      for (let piece = this.#unsent[0]; piece && this.#stream.writeStatus === 'writable'; piece = this.#unsent[0]) {
        if (piece.length > SLICE_BYTES) this.#unsent[0] = piece.subarray(SLICE_BYTES);
        else this.#unsent.shift();
        this.#sent += Math.min(piece.length, SLICE_BYTES);
        if (!this.#stream.send(piece.subarray(0, SLICE_BYTES))) return;
      }
    } catch (error) {
      this.#stream.abort(error as Error);
      return;
    }
    if (this.writable) queueMicrotask(() => this.#events.writable());
  }

  #receive(piece: Uint8Array): void {
    if (this.#ended) return;
    this.#received += piece.length;
    try {
      this.#reader.push(piece, (frame) => {
        this.#watch(false);
        if (!this.#ended) this.#events.frame(frame);
      });
      this.#watch(this.#reader.partial);
    } catch (error) {
      this.#break(hasCode(error, 'FRAME_TOO_LARGE') ? 'frame_too_large' : 'frame_malformed', error);
    }
  }

  /** Starts the frame timeout at the first byte. Only substantial progress restarts it. */
  #watch(partial: boolean): void {
    if (!partial) {
      this.#cancelTimeout?.();
      this.#cancelTimeout = undefined;
      return;
    }
    if (this.#cancelTimeout !== undefined) return;
    this.#receivedThen = this.#received;
    this.#cancelTimeout = afterAwake(this.#clock, FRAME_TIMEOUT_MS, () => {
      this.#cancelTimeout = undefined;
      if (this.#received - this.#receivedThen >= MIN_PROGRESS_BYTES) this.#watch(true);
      else this.#break('frame_timeout', undefined);
    });
  }

  #break(fault: FramingFault, error: unknown): void {
    if (this.#ended) return;
    this.abort(fault);
    this.#end();
    this.#events.broken(fault, error);
  }

  #end(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#watch(false);
    this.#events.closed();
  }
}

import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { toErrorRecord } from '../../errors.ts';
import type { ByteBudget } from './byte-budget.ts';

/** Produces the frames of a large payload or a stream, one at a time. */
export interface FrameSource {
  /** Returns undefined if nothing can be sent now. The source is then not asked again until it is woken. */
  nextFrame(): Uint8Array | undefined;
}

export interface ChannelEnd {
  /** `invalid`: the peer violated the protocol. `timeout`: it stopped sending or reading. */
  readonly cause: 'closed' | 'invalid' | 'timeout' | 'failed';
  readonly closeCode: number;
  readonly error?: unknown;
}

export interface ChannelListener {
  /** An exception closes the channel. */
  onFrame(frame: Uint8Array): void;
  /** Called once a second. */
  onTick(): void;
  onClose(end: ChannelEnd): void;
}

/** Timeouts are counted in ticks, so that a blocked event loop is not mistaken for a dead peer. */
export const TICK_MS = 1_000;
const PING_TICKS = 5;
const SILENCE_TICKS = 15;
/** A peer that accepts no frame for this long is not reading. */
const STALL_TICKS = 30;
/** Above this many unsent bytes the channel is congested. */
const MAX_QUEUED_BYTES = 4 * 2 ** 20;
/** Sources fill one write up to this size. It exceeds a socket's high-water mark, so `drain` follows a full write. */
const WRITE_BYTES = 96 * 1024;
/** The memory of a queued write beyond its bytes. */
const WRITE_OVERHEAD_BYTES = 256;

/** Options of `ws` for both ends. Frames are never fragmented on purpose, but a proxy may do it. */
export const CHANNEL_OPTIONS = {
  perMessageDeflate: false,
  maxFragments: 256,
  maxBufferedChunks: 4_096,
  closeTimeout: 2_000,
};

/**
 * Carries the binary frames of many independent exchanges over one WebSocket. Small frames are written at once. Sources
 * take turns and are read only as fast as the socket accepts their frames, so that no exchange waits behind a large
 * one.
 */
export class FrameChannel {
  readonly #webSocket: WebSocket;
  readonly #socket: Duplex;
  readonly #budget: ByteBudget;
  readonly #listener: ChannelListener;
  /** Sources that may have a frame, in the order of their turns. */
  readonly #sources = new Set<FrameSource>();
  #queuedBytes = 0;
  #silentTicks = 0;
  #stalledTicks = 0;
  #isCorked = false;
  #failure: Omit<ChannelEnd, 'closeCode'> | undefined;

  /** @param socket the connection below `webSocket` */
  constructor(webSocket: WebSocket, socket: Duplex, budget: ByteBudget, listener: ChannelListener) {
    this.#webSocket = webSocket;
    this.#socket = socket;
    this.#budget = budget;
    this.#listener = listener;
    const timer = setInterval(() => this.#guard(() => this.#tick()), TICK_MS).unref();
    socket.on('data', () => {
      this.#silentTicks = 0;
    });
    socket.on('drain', () => {
      if (webSocket.isPaused) webSocket.resume();
      this.#cork();
    });
    webSocket.on('message', (frame: Buffer, isBinary) => {
      if (!isBinary) this.#fail('invalid');
      if (this.#failure === undefined) this.#guard(() => listener.onFrame(frame));
    });
    webSocket.on('error', (error) => this.#fail('invalid', error));
    webSocket.once('close', (closeCode) => {
      clearInterval(timer);
      this.#sources.clear();
      listener.onClose({ cause: 'closed', ...this.#failure, closeCode });
    });
  }

  get isOpen(): boolean {
    return this.#webSocket.readyState === this.#webSocket.OPEN;
  }

  /** True if the peer reads much more slowly than frames are sent. */
  get isCongested(): boolean {
    return this.#queuedBytes > MAX_QUEUED_BYTES;
  }

  /** Does nothing once the channel is closing. */
  send(frame: Uint8Array): void {
    if (!this.isOpen) return;
    const bytes = frame.length + WRITE_OVERHEAD_BYTES;
    this.#queuedBytes += bytes;
    this.#budget.add(bytes);
    this.#cork();
    this.#webSocket.send(frame, () => {
      this.#queuedBytes -= bytes;
      this.#budget.release(bytes);
      this.#stalledTicks = 0;
    });
  }

  /** Gives the source turns until it has nothing to send. */
  wake(source: FrameSource): void {
    if (!this.isOpen) return;
    this.#sources.add(source);
    this.#cork();
  }

  /** Stops reading until all queued frames are written. A server calls it so that requests cannot pile up replies. */
  pauseUntilDrained(): void {
    if (this.#socket.writableNeedDrain) this.#webSocket.pause();
  }

  /** Closes after the frames that were sent. */
  close(code: number): void {
    this.#webSocket.close(code);
  }

  terminate(): void {
    this.#webSocket.terminate();
  }

  /** Gathers the frames of one tick of the event loop, and those of the sources, into one system call. */
  #cork(): void {
    if (this.#isCorked) return;
    this.#isCorked = true;
    this.#socket.cork();
    process.nextTick(() => {
      this.#guard(() => this.#readSources());
      this.#isCorked = false;
      this.#socket.uncork();
    });
  }

  #readSources(): void {
    for (const source of this.#sources) {
      if (this.#socket.writableLength >= WRITE_BYTES || !this.isOpen) return;
      this.#sources.delete(source);
      const frame = source.nextFrame();
      if (frame === undefined) continue;
      this.send(frame);
      this.#sources.add(source);
    }
  }

  #tick(): void {
    this.#silentTicks++;
    this.#stalledTicks = this.#queuedBytes > 0 ? this.#stalledTicks + 1 : 0;
    if (this.#silentTicks > SILENCE_TICKS || this.#stalledTicks > STALL_TICKS) this.#fail('timeout');
    if (!this.isOpen) return;
    if (this.#silentTicks % PING_TICKS === 0) this.#webSocket.ping();
    this.#listener.onTick();
  }

  /** An exception ends this connection, not the process. */
  #guard(action: () => void): void {
    try {
      action();
    } catch (error) {
      this.#fail(toErrorRecord(error).code.endsWith('_MALFORMED') ? 'invalid' : 'failed', error);
    }
  }

  #fail(cause: ChannelEnd['cause'], error?: unknown): void {
    this.#failure ??= { cause, error };
    this.#webSocket.terminate();
  }
}

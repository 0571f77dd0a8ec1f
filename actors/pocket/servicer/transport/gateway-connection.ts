import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { DRAINED_CLOSE_CODE, decodeFrame, encodeFrame, FRAME, type Frame } from '#actors/pocket/relay/wire/frames.ts';
import { decodeCloseReason } from '#actors/pocket/relay/wire/socket-close.ts';
import { ensure } from '#chain/encoding/canonical.ts';
import { decodeRelayBatch, MAX_RELAYS } from '#chain/relays/relay.ts';
import { LARGE_SHARE } from '#runtime/io/http/byte-budget.ts';
import { type ChannelEnd, FrameChannel, TICK_MS } from '#runtime/io/http/frame-channel.ts';
import { createServicerError } from '../errors.ts';
import type { TransportOptions } from './options.ts';
import { RelayTasks } from './relay-tasks.ts';
import { Upload } from './upload.ts';

/** Relays and streams in progress on one connection, and the lower limit before its first valid batch. */
const MAX_TASKS = 16_384;
const MAX_UNAUTHENTICATED_TASKS = 1_024;
const MAX_UPLOADS = 1_024;
/**
 * Unauthenticated connections get memory only while less than this fraction of the budget is in use. That for a batch
 * is above LARGE_SHARE, so that large answers cannot lock out a new gateway.
 */
const UNAUTHENTICATED_SHARE = { batch: 0.9, upload: 0.5 };
/** A connection is closed this long after its last valid batch, unless it has relays or streams in progress. */
const IDLE_TICKS = 300_000 / TICK_MS;
const UNAUTHENTICATED_TICKS = 30_000 / TICK_MS;

export interface ConnectionOptions {
  readonly webSocket: WebSocket;
  readonly socket: Duplex;
  /** The largest answer that the gateway accepts. */
  readonly maxAnswerBytes: number;
  /** Called at the first valid batch. */
  onAuthenticated(): void;
}

/** The servicer's end of a WebSocket: reads a gateway's frames, and limits what the gateway can make it hold. */
export class GatewayConnection {
  /** Resolves once the socket is closed and all its relays are concluded. */
  readonly closed: Promise<void>;
  readonly #options: TransportOptions;
  readonly #channel: FrameChannel;
  readonly #tasks: RelayTasks;
  readonly #uploads = new Map<number, Upload>();
  readonly #onAuthenticated: () => void;
  #resolveClosed = (): void => undefined;
  #state: 'open' | 'draining' | 'closed' = 'open';
  #isAuthenticated = false;
  #idleTicks = 0;

  constructor(options: TransportOptions, { webSocket, socket, maxAnswerBytes, onAuthenticated }: ConnectionOptions) {
    this.#options = options;
    this.#onAuthenticated = onAuthenticated;
    this.closed = new Promise((resolve) => {
      this.#resolveClosed = resolve;
    });
    this.#channel = new FrameChannel(webSocket, socket, options.budget, {
      onFrame: (bytes) => this.#onFrame(decodeFrame(bytes)),
      onTick: () => this.#onTick(),
      onClose: (end) => this.#onClose(end),
    });
    this.#tasks = new RelayTasks(options, this.#channel, {
      maxAnswerBytes,
      onIdle: () => this.#closeIfDone(),
    });
  }

  /** Rejects further batches, and closes the socket once the relays in progress are answered. */
  goAway(): void {
    if (this.#state !== 'open') return;
    this.#state = 'draining';
    this.#channel.send(encodeFrame(FRAME.GOAWAY, 0));
    this.#tasks.endSockets();
    this.#closeIfDone();
  }

  terminate(): void {
    this.#channel.terminate();
  }

  #onFrame(frame: Frame): void {
    const { type, id, value, data } = frame;
    if (this.#channel.isCongested) this.#channel.pauseUntilDrained();
    if (type === FRAME.BATCH) {
      ensure(value >= 1 && value <= MAX_RELAYS, 'RELAY', 'batch', 'has too few or too many relays');
      // The copy does not keep the socket's whole read buffer alive.
      this.#onBatch(id, value, Buffer.from(data));
    } else if (type === FRAME.UPLOAD) {
      this.#onUpload(frame);
    } else if (type === FRAME.CREDIT) {
      this.#tasks.credit(id, value);
    } else {
      ensure(type === FRAME.CANCEL, 'RELAY', 'frame', 'is not one that a gateway sends');
      this.#dropUpload(id);
      this.#tasks.cancel(id, { code: value, reason: decodeCloseReason(data) });
    }
  }

  #onBatch(id: number, count: number, bytes: Uint8Array): void {
    const { budget, maxBodyBytes } = this.#options;
    const hasRoom = this.#tasks.size + count <= (this.#isAuthenticated ? MAX_TASKS : MAX_UNAUTHENTICATED_TASKS);
    if (this.#state !== 'open') this.#tasks.refuse(id, count, createServicerError('RELAY_SERVICER_STOPPING'));
    else if (bytes.length > maxBodyBytes) this.#tasks.refuse(id, count, createServicerError('RELAY_TOO_LARGE'));
    else if (!hasRoom || !budget.take(bytes.length, this.#isAuthenticated ? undefined : UNAUTHENTICATED_SHARE.batch))
      this.#tasks.refuse(id, count, createServicerError('RELAY_SERVER_FULL'));
    else if (this.#tasks.register(id, count)) void this.#serve(id, count, bytes);
    else {
      budget.release(bytes.length);
      ensure(false, 'RELAY', 'batch', 'reuses the ID of a relay in progress');
    }
  }

  async #serve(id: number, count: number, bytes: Uint8Array): Promise<void> {
    const { handler, budget } = this.#options;
    try {
      const batch = decodeRelayBatch(bytes);
      ensure(batch.relays.length === count, 'RELAY', 'relays', 'must be as many as the frame states');
      const relays = await handler.accept(batch);
      this.#idleTicks = 0;
      if (!this.#isAuthenticated) this.#onAuthenticated();
      this.#isAuthenticated = true;
      await Promise.all(relays.map((relay) => this.#tasks.run(id + relay.index, relay)));
    } catch (error) {
      this.#tasks.refuse(id, count, error);
      for (let i = 0; i < count; i++) this.#tasks.remove(id + i);
    } finally {
      budget.release(bytes.length);
    }
  }

  /** The first part states the total length. The later parts of a rejected upload are ignored. */
  #onUpload({ id, value: totalBytes, data }: Frame): void {
    const { budget, maxBodyBytes } = this.#options;
    let batch: Uint8Array | undefined;
    try {
      if (totalBytes > 0) {
        this.#dropUpload(id);
        if (totalBytes > maxBodyBytes) throw createServicerError('RELAY_TOO_LARGE');
        if (this.#uploads.size >= MAX_UPLOADS) throw createServicerError('RELAY_SERVER_FULL');
        this.#uploads.set(id, new Upload(totalBytes, budget));
      }
      batch = this.#uploads.get(id)?.add(data, this.#isAuthenticated ? LARGE_SHARE : UNAUTHENTICATED_SHARE.upload);
    } catch (error) {
      this.#dropUpload(id);
      this.#tasks.refuse(id, 1, error);
    }
    if (batch === undefined) return;
    this.#dropUpload(id);
    this.#onBatch(id, 1, batch);
  }

  #dropUpload(id: number): void {
    this.#uploads.get(id)?.release();
    this.#uploads.delete(id);
  }

  #onTick(): void {
    this.#tasks.tick();
    for (const [id, upload] of this.#uploads) {
      if (upload.tick()) continue;
      this.#dropUpload(id);
      this.#tasks.refuse(id, 1, createServicerError('RELAY_SERVER_FULL', 'The upload took too long.'));
    }
    this.#idleTicks++;
    const isIdle = this.#idleTicks > IDLE_TICKS && this.#tasks.size + this.#uploads.size === 0;
    if (this.#isAuthenticated ? isIdle : this.#idleTicks > UNAUTHENTICATED_TICKS) this.goAway();
  }

  #closeIfDone(): void {
    if (this.#state === 'open' || this.#tasks.size > 0) return;
    if (this.#state === 'closed') this.#resolveClosed();
    else this.#channel.close(DRAINED_CLOSE_CODE);
  }

  #onClose({ cause, error }: ChannelEnd): void {
    this.#state = 'closed';
    this.#options.metrics.disconnects.inc({ cause });
    if (cause === 'failed') this.#options.log.error({ err: error }, 'gateway connection failed with an internal error');
    for (const id of this.#uploads.keys()) this.#dropUpload(id);
    this.#tasks.cancelAll();
    this.#closeIfDone();
  }
}

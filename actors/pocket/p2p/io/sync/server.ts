import type { Stream } from '@libp2p/interface';
import type { Logger } from 'pino';
import type { CheckpointerProtocol } from '#actors/pocket/checkpointer/protocol.ts';
import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import { decodeSyncRequest, encodeSyncResponse, type SyncRequest } from '#chain/sync/sync.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import type { Clock } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { encodeFrame, FRAME_HEADER_BYTES, type Frame } from '#runtime/formats/frame.ts';
import { FramedStream } from '#runtime/io/libp2p/framed-stream.ts';
import { RateLimiter } from '#runtime/util/rate-limiter.ts';
import { FRAME_SYNC } from '../../core/frame-kinds.ts';
import { MAX_TRACKED_PEERS, type Violation } from '../../core/score.ts';
import { type Slot, SyncSlots } from '../../core/sync/slots.ts';
import { encodeSyncReply, MAX_REQUEST_BYTES } from '../../core/sync-response.ts';
import type { P2pMetrics } from '../metrics.ts';
import type { RecentBlocks } from './recent-blocks.ts';
import { ResponseReader } from './responses.ts';
import { watchSending } from './send-watch.ts';

/** A syncing peer requests 64 blocks at a time and cannot execute them faster than this. */
const RATE = { perSecond: 100, burst: 200 };
/** Open streams per peer, with or without a request. This also bounds the queue for slots. */
const MAX_PER_PEER = 4;
/** Time for the request to arrive. It is sent as the stream opens. */
const REQUEST_MS = 5_000;
/** The longest wait for a slot. It is below a client's shortest timeout, so the client gets a busy response. */
const QUEUE_MS = 1_000;
/** Time for the end of the stream to be sent. */
const FINISH_MS = 30_000;

const BUSY_FRAME = encodeFrame(FRAME_SYNC, encodeSyncReply(undefined));

export interface SyncServerOptions {
  readonly persistence: Peer<PersistenceProtocol>;
  readonly checkpointer: Peer<CheckpointerProtocol>;
  readonly recent: RecentBlocks;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: P2pMetrics;
  offence(peerId: string, offence: Violation, error?: unknown): void;
}

/** One stream and its request. */
interface Exchange {
  readonly stream: Stream;
  readonly peerId: string;
  readonly isValidator: boolean;
  slot?: Slot;
}

/** Serves blocks, headers, snapshots and checkpoint votes to peers. */
export class SyncServer {
  readonly #options: SyncServerOptions;
  readonly #rates = new RateLimiter(RATE, MAX_TRACKED_PEERS);
  readonly #reader: ResponseReader;
  readonly #slots = new SyncSlots();
  /** The streams that are open or still have a database read, by peer id. */
  readonly #streams = new Map<string, readonly Stream[]>();

  constructor(options: SyncServerOptions) {
    this.#options = options;
    this.#reader = new ResponseReader(options.persistence, options.checkpointer);
  }

  /** Serves the single request of a stream. */
  serve(stream: Stream, peerId: string, isValidator: boolean): void {
    if (stream.status !== 'open') return;
    const { clock, offence } = this.#options;
    const open = this.#streams.get(peerId) ?? [];
    if (open.length >= MAX_PER_PEER) {
      // A request that the peer has given up is still here only because this node is slow.
      if (open.every(({ status }) => status === 'open')) offence(peerId, 'too_many_streams');
      stream.abort(new Error('too many requests from this peer'));
      return;
    }
    this.#streams.set(peerId, [...open, stream]);
    const exchange: Exchange = { stream, peerId, isValidator };
    let answering: Promise<void> | undefined;
    let isAnswered = false;
    const giveUp = (): void => {
      offence(peerId, 'sync_idle');
      framed.abort('deadline');
    };
    let cancel = clock.after(REQUEST_MS, giveUp);
    const respond = (reply: Uint8Array | undefined): void => {
      if (reply === undefined) framed.abort('malformed request');
      if (reply === undefined || stream.status !== 'open') return;
      isAnswered = true;
      framed.write(reply);
      cancel = watchSending(framed, clock, giveUp);
    };
    const framed: FramedStream = new FramedStream(stream, MAX_REQUEST_BYTES, clock, {
      frame: (frame) => {
        cancel();
        if (answering !== undefined) framed.abort('second request');
        else answering = this.#answer(exchange, frame).then(respond);
      },
      writable: () => {
        if (isAnswered) framed.finish(FINISH_MS);
      },
      broken: (what, error) => offence(peerId, what, error),
      // A peer half-closes after its request. Without a request there is nothing to wait for.
      closed: () => {
        if (answering === undefined) framed.abort('no request');
      },
    });
    stream.addEventListener('close', () => {
      cancel();
      // A reset does not cancel the database read, so the request counts until the read ends.
      if (answering === undefined || isAnswered) this.#end(exchange);
      else void answering.then(() => this.#end(exchange));
    });
  }

  /** Returns the reply frame, or undefined for a malformed request. */
  async #answer(exchange: Exchange, frame: Frame): Promise<Uint8Array | undefined> {
    const { clock, metrics, log, offence } = this.#options;
    const { peerId } = exchange;
    const request = this.#decode(frame, peerId);
    if (request === undefined) return undefined;
    if (!this.#rates.take(peerId, 1, clock.now())) {
      offence(peerId, 'sync_rate');
      return this.#refuse('busy');
    }
    metrics.moved('sync', 'in', frame.payload.length, 1);
    try {
      const reply = (await this.#findShared(request)) ?? (await this.#read(exchange, request));
      if (reply === null) return this.#refuse('busy');
      metrics.sync.inc({ side: 'served', outcome: 'ok' });
      metrics.moved('sync', 'out', reply.length - FRAME_HEADER_BYTES - 1, 1);
      return reply;
    } catch (error) {
      log.warn({ ...toErrorRecord(error), peerId }, 'could not serve a sync request');
      return this.#refuse('failed');
    }
  }

  #refuse(outcome: 'busy' | 'failed'): Uint8Array {
    this.#options.metrics.sync.inc({ side: 'served', outcome });
    return BUSY_FRAME;
  }

  #decode({ kind, payload }: Frame, peerId: string): SyncRequest | undefined {
    try {
      if (kind === FRAME_SYNC) return decodeSyncRequest(payload);
      this.#options.offence(peerId, 'sync_malformed');
    } catch (error) {
      this.#options.offence(peerId, 'sync_malformed', error);
    }
    return undefined;
  }

  /** All followers request a new block at about the same time. They share one reply, which needs no slot. */
  async #findShared(request: SyncRequest): Promise<Uint8Array | null> {
    if (request.kind !== 'blocks') return null;
    const { recent } = this.#options;
    const block = recent.find(request.from);
    return block && (request.count === 1 || block === recent.tip) ? recent.frameOf(block) : null;
  }

  /** Returns null if no slot became free in time. A height poll needs none. */
  async #read(exchange: Exchange, request: SyncRequest): Promise<Uint8Array | null> {
    if (request.kind !== 'metadata' && !(await this.#waitForSlot(exchange))) return null;
    let bytes = 0;
    try {
      const response = encodeSyncResponse(await this.#reader.read(request));
      bytes = response.length;
      return encodeFrame(FRAME_SYNC, encodeSyncReply(response));
    } finally {
      if (exchange.slot) this.#slots.onRead(exchange.slot, bytes);
    }
  }

  /** False after the time limit, or if the peer has given up meanwhile. */
  async #waitForSlot(exchange: Exchange): Promise<boolean> {
    const { promise, resolve } = Promise.withResolvers<boolean>();
    const cancel = this.#options.clock.after(QUEUE_MS, () => resolve(false));
    exchange.stream.addEventListener('close', () => resolve(false));
    exchange.slot = this.#slots.enqueue(exchange.isValidator, () => resolve(true));
    const isGranted = (await promise) && exchange.stream.status === 'open';
    cancel();
    if (!isGranted) this.#slots.release(exchange.slot);
    return isGranted;
  }

  #end({ stream, peerId, slot }: Exchange): void {
    if (slot) this.#slots.release(slot);
    const left = (this.#streams.get(peerId) ?? []).filter((other) => other !== stream);
    if (left.length === 0) this.#streams.delete(peerId);
    else this.#streams.set(peerId, left);
  }
}

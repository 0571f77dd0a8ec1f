import type { Connection } from '@libp2p/interface';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import type { Clock } from '#runtime/clock.ts';
import { encodeFrame, type Frame } from '#runtime/formats/frame.ts';
import { FramedStream } from '#runtime/io/libp2p/framed-stream.ts';
import type { Random } from '#runtime/random.ts';
import { backoffMs } from '#runtime/util/backoff.ts';
import { FRAME_FORWARD_REQUEST, FRAME_OFFER, FRAME_PULL, FRAME_VERDICT } from '../../core/frame-kinds.ts';
import { decodeVerdict, MAX_HANDSHAKE_BYTES, type Verdict } from '../../core/handshake.ts';
import { encodeOffer, type Offer } from '../../core/offers.ts';
import type { Violation } from '../../core/score.ts';
import { SendQueue, type SendQueueLimits } from '../../core/send-queue.ts';
import { TreeFrameQueue } from '../../core/tree/frame-queue.ts';
import type { TreeFrame } from '../../core/tree/frames.ts';
import type { OnProgress } from '../../core/tree/host.ts';
import { SLOW_PEER_TIMEOUT_MS } from '../libp2p-host.ts';

const CONSENSUS_VERSION = '1.5.0';
export const CONSENSUS_PROTOCOL = `/potoroo/consensus/${CONSENSUS_VERSION}`;
/** Every release up to 1.0.0 accepts it, so it tells a peer that is too old from one that is still starting. */
export const RETIRED_PROTOCOL = '/potoroo/consensus/1.0.0';

/** Offers, and pulls, that wait for a full stream. The oldest are dropped: their views are over. */
const MAX_QUEUED_OFFERS = 8;

export interface OutboundEvents {
  /** The frame of the current hello, or undefined until the signer has issued a certificate. */
  hello(): Uint8Array | undefined;
  accepted(): void;
  refused(verdict: Verdict): void;
  /** The peer lacks CONSENSUS_PROTOCOL. The stream is not opened again. */
  outdated(): void;
  /** The peer sees a second node with this node's ID. */
  sharesId(): void;
  /** An accepted stream closed. It is reopened automatically. */
  lost(): void;
  sent(bytes: number, messages: number): void;
  dropped(messages: number): void;
  offence(offence: Violation, error: unknown): void;
}

/** The stream of consensus messages to one peer. It is reopened for as long as the connection is open. */
export class OutboundStream {
  readonly connection: Connection;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #events: OutboundEvents;
  readonly #outbox: SendQueue;
  readonly #treeFrames = new TreeFrameQueue();
  readonly #offers: Uint8Array[] = [];
  readonly #pulls: Uint8Array[] = [];
  #stream: FramedStream | undefined;
  #accepted = false;
  #closed = false;
  #helloDue = false;
  /** The forwarding request that has not been sent yet. */
  #wants: readonly Uint8Array[] | undefined;
  #opening = false;
  #flushing = false;
  #isTreeTurn = false;
  #failures = 0;
  #cancelRetry: () => void = () => undefined;

  constructor(connection: Connection, limits: SendQueueLimits, clock: Clock, random: Random, events: OutboundEvents) {
    this.connection = connection;
    this.#clock = clock;
    this.#random = random;
    this.#events = events;
    this.#outbox = new SendQueue(limits);
  }

  /** True while the peer has accepted our hello. */
  get accepted(): boolean {
    return this.#accepted;
  }

  /** The protocol version. Empty while no stream is open. */
  get version(): string {
    return this.#stream === undefined ? '' : CONSENSUS_VERSION;
  }

  get queued(): number {
    return this.#outbox.size + this.#treeFrames.size;
  }

  /** Opens the stream, or sends the current certificate on it. */
  present(): void {
    if (this.#closed || this.#opening) return;
    this.#cancelRetry();
    if (this.#stream === undefined) {
      void this.#open();
      return;
    }
    this.#helloDue = true;
    this.#flush();
  }

  /** Asks the peer to forward these validators' messages. */
  want(addresses: readonly Uint8Array[]): void {
    this.#wants = addresses;
    this.#flush();
  }

  /** Queues a message. Messages from one turn of the event loop share frames. */
  push(message: Uint8Array): void {
    this.#onQueued(this.#outbox.push(message));
  }

  /** Queues an offer. It never overtakes a message, which may be the offered one. */
  offer(offer: Offer): void {
    this.#queueOffer(this.#offers, encodeFrame(FRAME_OFFER, encodeOffer(offer)));
  }

  pull(offer: Offer): void {
    this.#queueOffer(this.#pulls, encodeFrame(FRAME_PULL, encodeOffer(offer)));
  }

  /** @returns false while the peer has not accepted our hello */
  pushTreeFrame(frame: TreeFrame, onProgress: OnProgress = () => undefined): boolean {
    if (!this.#accepted) return false;
    const queue = this.#treeFrames;
    this.#onQueued(frame.kind === 'body' ? queue.pushBody(frame, onProgress) : queue.pushControl(frame));
    if (frame.kind === 'body' || frame.kind === 'brief') this.#events.sent(0, 1);
    return true;
  }

  close(): void {
    this.#closed = true;
    this.#cancelRetry();
    this.#stream?.abort('link closed');
    const lost = this.#outbox.clear();
    if (lost > 0) this.#events.dropped(lost);
  }

  #queueOffer(queue: Uint8Array[], frame: Uint8Array): void {
    if (!this.#accepted) return;
    queue.push(frame);
    this.#onQueued(queue.splice(0, queue.length - MAX_QUEUED_OFFERS).length);
  }

  #onQueued(dropped: number): void {
    if (dropped > 0) this.#events.dropped(dropped);
    if (this.#flushing) return;
    this.#flushing = true;
    setImmediate(() => {
      this.#flushing = false;
      this.#flush();
    });
  }

  async #open(): Promise<void> {
    if (this.#events.hello() === undefined) return;
    this.#opening = true;
    try {
      const stream = await this.connection.newStream([CONSENSUS_PROTOCOL, RETIRED_PROTOCOL], {
        signal: AbortSignal.timeout(SLOW_PEER_TIMEOUT_MS),
      });
      if (stream.protocol === RETIRED_PROTOCOL) {
        stream.abort(new Error('outdated protocol'));
        this.#events.outdated();
        return;
      }
      const framed: FramedStream = new FramedStream(stream, MAX_HANDSHAKE_BYTES, this.#clock, {
        frame: (frame) => this.#onFrame(frame),
        writable: () => this.#flush(),
        broken: (offence, error) => this.#events.offence(offence, error),
        closed: () => this.#onClosed(framed),
      });
      if (this.#closed) {
        framed.abort('link closed');
        return;
      }
      this.#stream = framed;
      this.#helloDue = true;
      this.#flush();
    } catch {
      this.#retry();
    } finally {
      this.#opening = false;
    }
  }

  #onFrame({ kind, payload }: Frame): void {
    if (kind !== FRAME_VERDICT) {
      this.#stream?.abort('unexpected frame');
      this.#events.offence('frame_malformed', undefined);
      return;
    }
    const verdict = decodeVerdict(payload);
    if (!verdict.accepted) {
      this.#events.refused(verdict);
      return;
    }
    if (verdict.code === 'PEER_ID_SHARED') this.#events.sharesId();
    this.#failures = 0;
    if (this.#accepted) return;
    this.#accepted = true;
    this.#events.accepted();
    this.#flush();
  }

  #flush(): void {
    const stream = this.#stream;
    if (stream === undefined) return;
    if (this.#helloDue && stream.writable) {
      const hello = this.#events.hello();
      this.#helloDue = false;
      if (hello !== undefined) stream.write(hello);
    }
    if (this.#wants !== undefined && this.#accepted && stream.writable) {
      stream.write(encodeFrame(FRAME_FORWARD_REQUEST, joinByteList(this.#wants)));
      this.#wants = undefined;
    }
    while (this.#accepted && stream.writable) {
      if (this.#writeAll(stream, this.#pulls)) continue;
      // The two queues take turns, also across a full stream, so neither waits for the other's large message.
      this.#isTreeTurn = !this.#isTreeTurn;
      if (this.#isTreeTurn && this.#writeTreeFrame(stream)) continue;
      if (!this.#writeMessages(stream) && !this.#writeTreeFrame(stream)) return;
    }
  }

  #writeMessages(stream: FramedStream): boolean {
    const before = this.#outbox.size;
    const frame = this.#outbox.nextFrame();
    if (frame === undefined) return this.#writeAll(stream, this.#offers);
    stream.write(frame);
    this.#events.sent(frame.length, before - this.#outbox.size);
    return true;
  }

  #writeAll(stream: FramedStream, frames: Uint8Array[]): boolean {
    if (frames.length === 0) return false;
    const bytes = Buffer.concat(frames.splice(0));
    stream.write(bytes);
    this.#events.sent(bytes.length, 0);
    return true;
  }

  #writeTreeFrame(stream: FramedStream): boolean {
    const frame = this.#treeFrames.next();
    if (frame === undefined) return false;
    stream.write(frame);
    this.#events.sent(frame.length, 0);
    return true;
  }

  #onClosed(stream: FramedStream): void {
    if (this.#stream !== stream) return;
    this.#stream = undefined;
    this.#outbox.interrupted();
    this.#offers.length = 0;
    this.#pulls.length = 0;
    stream.abort('ended by the peer');
    const was = this.#accepted;
    this.#accepted = false;
    const lost = this.#treeFrames.clear();
    if (lost > 0) this.#events.dropped(lost);
    if (this.#closed) return;
    if (was) this.#events.lost();
    this.#retry();
  }

  #retry(): void {
    if (this.#closed) return;
    const delayMs = backoffMs(this.#failures++, this.#random.fraction());
    this.#cancelRetry = this.#clock.after(delayMs, () => this.present());
  }
}

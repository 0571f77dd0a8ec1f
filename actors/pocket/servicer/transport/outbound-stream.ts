import type { RelayLogId } from '#actors/pocket/miner/protocol.ts';
import {
  encodeFrame,
  FRAME,
  PART_BYTES,
  PART_FLAG,
  partCost,
  STREAM_WINDOW_BYTES,
} from '#actors/pocket/relay/wire/frames.ts';
import {
  encodeStreamEnd,
  INTERVAL_MS,
  type StreamEnd,
  StreamIntervals,
} from '#actors/pocket/relay/wire/stream-intervals.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { signBatch } from '#chain/relays/batch-signature.ts';
import { LARGE_SHARE } from '#runtime/io/http/byte-budget.ts';
import { type FrameChannel, type FrameSource, TICK_MS } from '#runtime/io/http/frame-channel.ts';
import type { AcceptedRelay } from '../batch-handler.ts';
import type { ServedSession } from '../core/served-session.ts';
import { StreamAccount } from '../core/stream-account.ts';
import type { TransportOptions } from './options.ts';

/** One more than the quotient, because the first tick can come at once. */
const INTERVAL_TICKS = INTERVAL_MS / TICK_MS + 1;
/** How long a stream with data to send waits for a payment, and for credit. */
const WAIT_TICKS = { RELAY_STREAM_UNPAID: 10_000 / TICK_MS, RELAY_STREAM_STALLED: 60_000 / TICK_MS };
/** An idle stream is free but holds a backend connection, so it ends this long after its last paid relay. */
const LIFETIME_TICKS = 3_600_000 / TICK_MS;

type StreamOptions = Pick<TransportOptions, 'budget' | 'chain'>;

/** The backend's side of a stream. */
export interface StreamInput {
  pause(): void;
  resume(): void;
  destroy(): void;
  /** Called once a second. */
  tick?(): void;
}

/** Sends a backend's stream to the gateway in sealed intervals, as far as credit and payment allow. */
export class OutboundStream implements FrameSource {
  readonly #logId: RelayLogId;
  readonly #id: number;
  readonly #seed: Uint8Array;
  readonly #channel: FrameChannel;
  readonly #options: StreamOptions;
  readonly #intervals: StreamIntervals;
  readonly #account: StreamAccount;
  readonly #input: StreamInput;
  readonly #queue: { data: Uint8Array; readonly flags: number }[] = [];
  #queuedBytes = 0;
  #credit = STREAM_WINDOW_BYTES;
  #waitsFor: keyof typeof WAIT_TICKS | undefined;
  readonly #ticks = { interval: 0, waiting: 0, unpaid: 0 };
  /** Set once no more data is taken from the backend. */
  #end: StreamEnd | undefined;
  /** Set while the stream is being sent. */
  #resolve: (() => void) | undefined;

  /** @param connect connects a paused input to this stream */
  constructor(
    id: number,
    { hash, batch }: AcceptedRelay,
    channel: FrameChannel,
    options: StreamOptions,
    connect: (stream: OutboundStream) => StreamInput,
  ) {
    this.#logId = batch.session.logId;
    this.#id = id;
    this.#seed = batch.seed;
    this.#channel = channel;
    this.#options = options;
    this.#intervals = new StreamIntervals(hash);
    this.#account = new StreamAccount(batch.session.lastHeight);
    this.#input = connect(this);
  }

  get isEnding(): boolean {
    return this.#end !== undefined;
  }

  /** True if the session has the application, the service and the servicer of the one that opened the stream. */
  belongsTo({ logId }: ServedSession): boolean {
    const { application, service, servicer } = this.#logId;
    return (
      equalBytes(logId.application, application) && logId.service === service && equalBytes(logId.servicer, servicer)
    );
  }

  /** Resolves after the END frame, or when the stream is cancelled. */
  send(): Promise<void> {
    return new Promise((resolve) => {
      this.#resolve = resolve;
      this.#channel.wake(this);
    });
  }

  /** Queues a chunk or a message from the backend. */
  push(data: Uint8Array, flags: number): void {
    if (this.isEnding) return;
    const bytes = partCost(data.length);
    // Streams that wait for their gateway run out of memory before the others do.
    if (this.#options.budget.take(bytes, this.#queuedBytes > 0 ? LARGE_SHARE : undefined)) {
      this.#queue.push({ data, flags });
      this.#queuedBytes += bytes;
      if (this.#queuedBytes > PART_BYTES) this.#input.pause();
      this.#channel.wake(this);
    } else {
      this.end({ reason: 'RELAY_NO_ROOM' });
    }
  }

  /** Ends the stream after the queued data. */
  end(end: StreamEnd): void {
    if (this.isEnding) return;
    this.#end = end;
    this.#input.destroy();
    this.#channel.wake(this);
  }

  /** Ends the stream without an END frame. */
  cancel(): void {
    this.#abort({ reason: 'RELAY_REFUSED' });
    this.#resolve?.();
    this.#resolve = undefined;
  }

  credit(bytes: number): void {
    this.#credit += bytes;
    this.#channel.wake(this);
  }

  /** Takes the payment for an interval. */
  pay(session: ServedSession): void {
    this.#account.pay(session.lastHeight);
    this.keepAlive();
    this.#channel.wake(this);
  }

  /** Notes that a relay has been paid for this stream. */
  keepAlive(): void {
    this.#ticks.unpaid = 0;
  }

  tick(): void {
    const ticks = this.#ticks;
    this.#input.tick?.();
    if (this.#intervals.isOpen) ticks.interval++;
    if (this.#waitsFor !== undefined && ++ticks.waiting > WAIT_TICKS[this.#waitsFor])
      this.#abort({ reason: this.#waitsFor });
    if (++ticks.unpaid > LIFETIME_TICKS) this.end({ reason: 'RELAY_STREAM_UNPAID' });
    // A stream that waits for a payment may go on once its session is over.
    if (ticks.interval >= INTERVAL_TICKS || this.#waitsFor !== undefined) this.#channel.wake(this);
  }

  nextFrame(): Uint8Array | undefined {
    if (this.#resolve === undefined) return undefined;
    if (this.#intervals.isFull || this.#ticks.interval >= INTERVAL_TICKS) {
      this.#ticks.interval = 0;
      return encodeFrame(FRAME.SEAL, this.#id, 0, this.#sign(this.#intervals.seal()));
    }
    if (this.#queue.length > 0) return this.#nextPart();
    if (this.#end === undefined) {
      this.#input.resume();
      return undefined;
    }
    const value = encodeStreamEnd(this.#end);
    const closeReason = Buffer.from(this.#end.closeReason ?? '');
    const signature = this.#sign(this.#intervals.end(value, closeReason));
    this.cancel();
    return encodeFrame(FRAME.END, this.#id, value, Buffer.concat([signature, closeReason]));
  }

  #nextPart(): Uint8Array | undefined {
    const head = this.#queue[0]!;
    const part = head.data.subarray(0, PART_BYTES);
    this.#waitsFor = this.#findObstacle(part);
    if (this.#waitsFor !== undefined) return undefined;
    this.#ticks.waiting = 0;
    this.#credit -= partCost(part.length);
    const isLast = part.length === head.data.length;
    if (isLast) this.#queue.shift();
    else head.data = head.data.subarray(part.length);
    this.#release(isLast ? partCost(part.length) : part.length);
    const flags = isLast ? head.flags : head.flags & ~PART_FLAG.ENDS_MESSAGE;
    this.#intervals.addPart(flags, part);
    return encodeFrame(FRAME.PART, this.#id, flags, part);
  }

  /** If nothing prevents the part, and it begins an interval, that interval is charged. */
  #findObstacle(part: Uint8Array): keyof typeof WAIT_TICKS | undefined {
    if (partCost(part.length) > this.#credit) return 'RELAY_STREAM_STALLED';
    const isPaid = this.#intervals.isOpen || this.#account.beginInterval(this.#options.chain.height);
    return isPaid ? undefined : 'RELAY_STREAM_UNPAID';
  }

  #sign(result: Uint8Array): Uint8Array {
    return signBatch('response', this.#seed, [result]).signature;
  }

  /** Ends the stream without the queued data. The reason replaces an earlier one, which promised complete data. */
  #abort(end: StreamEnd): void {
    this.#queue.length = 0;
    this.#release(this.#queuedBytes);
    this.#waitsFor = undefined;
    this.end(end);
    this.#end = end;
    this.#channel.wake(this);
  }

  #release(bytes: number): void {
    this.#queuedBytes -= bytes;
    this.#options.budget.release(bytes);
  }
}

import type { Stream } from '@libp2p/interface';
import type { Clock } from '#runtime/clock.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Frame } from '#runtime/formats/frame.ts';
import { FramedStream } from '#runtime/io/libp2p/framed-stream.ts';
import { MessageReassembler } from '../../core/fragmentation.ts';
import { FRAME_MESSAGES, FRAME_PART } from '../../core/frame-kinds.ts';
import { decodeList } from '../../core/list.ts';
import { FRAME_FILL_BYTES, MAX_FRAME_MESSAGES, SendQueue, sendQueueLimits } from '../../core/send-queue.ts';
import { type Envelope, EnvelopeDecoder, EnvelopeEncoder } from '../../core/sentries/envelope.ts';
import { FairQueue } from '../../core/sentries/fair-queue.ts';
import type { P2pMetrics } from '../metrics.ts';
import type { ViolationTracker } from '../violations.ts';

export const SENTRY_PROTOCOL = '/potoroo/sentry/1.0.0';

/** The lane of the envelopes that consensus does not resend, so that no flood of messages can evict them. */
export const CONTROL_LANE = 'control';

/** The send queue holds only what the fair queue has just released, so it needs no limit of its own. */
const NO_LIMITS = { maxMessages: Number.POSITIVE_INFINITY, maxBytes: Number.POSITIVE_INFINITY };

export interface SentryLinkOptions {
  readonly maxMessageBytes: number;
  readonly offences: ViolationTracker;
  readonly metrics: P2pMetrics;
  readonly clock: Clock;
}

export interface SentryLinkEvents {
  /** May throw a coded error, which ends the link. */
  envelope(envelope: Envelope): void;
  closed(): void;
}

/** One end of the stream between a validator and its sentry. */
export class SentryLink {
  readonly #metrics: P2pMetrics;
  readonly #events: SentryLinkEvents;
  readonly #stream: FramedStream;
  readonly #waiting: FairQueue;
  readonly #sending = new SendQueue(NO_LIMITS);
  readonly #encoder = new EnvelopeEncoder();
  readonly #decoder = new EnvelopeDecoder();
  readonly #parts: MessageReassembler;
  #isFlushDue = false;

  constructor(stream: Stream, peerId: string, options: SentryLinkOptions, events: SentryLinkEvents) {
    const { maxMessageBytes, offences, metrics, clock } = options;
    this.#metrics = metrics;
    this.#events = events;
    this.#waiting = new FairQueue(sendQueueLimits(maxMessageBytes));
    // The addresses and the detail of an envelope are smaller than the largest message.
    this.#parts = new MessageReassembler(2 * maxMessageBytes);
    this.#stream = new FramedStream(stream, 2 * FRAME_FILL_BYTES, clock, {
      frame: (frame) => this.#onFrame(frame),
      writable: () => this.#flush(),
      broken: (offence, error) => offences.count(peerId, offence, error),
      closed: () => {
        this.close();
        events.closed();
      },
    });
  }

  /** Queues an envelope, whose buffers must not change. Those of one turn of the event loop share frames. */
  push(lane: string, envelope: Envelope): void {
    const dropped = this.#waiting.push(lane, envelope);
    if (dropped > 0) this.#metrics.dropped.inc({ what: 'sentry_out' }, dropped);
    if (this.#isFlushDue) return;
    this.#isFlushDue = true;
    setImmediate(() => {
      this.#isFlushDue = false;
      this.#flush();
    });
  }

  close(): void {
    this.#stream.abort('sentry link closed');
  }

  #flush(): void {
    while (this.#stream.writable) {
      if (this.#sending.size === 0) this.#refill();
      const frame = this.#sending.nextFrame();
      if (frame === undefined) return;
      this.#metrics.moved('sentry', 'out', frame.length, 0);
      this.#stream.write(frame);
    }
  }

  #refill(): void {
    const envelopes = this.#waiting.take(!this.#sending.isSendingParts);
    for (const envelope of envelopes) this.#sending.push(this.#encoder.encode(envelope));
    this.#metrics.moved('sentry', 'out', 0, envelopes.length);
  }

  #onFrame(frame: Frame): void {
    const items = this.#unpack(frame);
    this.#metrics.moved('sentry', 'in', frame.payload.length, items.length);
    for (const item of items) {
      const envelope = this.#decoder.decode(item);
      if (envelope !== null) this.#events.envelope(envelope);
    }
  }

  #unpack({ kind, payload }: Frame): Uint8Array[] {
    if (kind === FRAME_MESSAGES) {
      // Envelopes are kept in queues, and the payload may be a view of a much larger buffer.
      return decodeList(new Uint8Array(payload), { maxItems: MAX_FRAME_MESSAGES, maxItemBytes: FRAME_FILL_BYTES });
    }
    if (kind !== FRAME_PART) throw new CodedError('FRAME_MALFORMED', 'a peer sent an unknown frame on a sentry link');
    const whole = this.#parts.add(payload);
    return whole === undefined ? [] : [whole];
  }
}

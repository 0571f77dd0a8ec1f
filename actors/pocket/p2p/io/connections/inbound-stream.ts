import type { Stream } from '@libp2p/interface';
import { MAX_VALIDATORS } from '#chain/consensus/validators.ts';
import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import type { Clock } from '#runtime/clock.ts';
import { encodeFrame, type Frame } from '#runtime/formats/frame.ts';
import { FramedStream } from '#runtime/io/libp2p/framed-stream.ts';
import { afterWallTime } from '#runtime/util/wall-clock.ts';
import { MessageReassembler } from '../../core/fragmentation.ts';
import {
  FRAME_FORWARD_REQUEST,
  FRAME_HELLO,
  FRAME_MESSAGES,
  FRAME_OFFER,
  FRAME_PART,
  FRAME_PULL,
  FRAME_SENTRY_HELLO,
  FRAME_VERDICT,
} from '../../core/frame-kinds.ts';
import {
  encodeVerdict,
  type HelloResult,
  MAX_CARRIED,
  MAX_HANDSHAKE_BYTES,
  type Refusal,
} from '../../core/handshake.ts';
import { decodeList } from '../../core/list.ts';
import { decodeOffer, type Offer } from '../../core/offers.ts';
import type { Violation } from '../../core/score.ts';
import { MAX_FRAME_MESSAGES } from '../../core/send-queue.ts';
import type { Credentials } from '../../core/sentries/roles.ts';
import { isTreeFrame, type TreeFrame, TreeFrameDecoder } from '../../core/tree/frames.ts';

/** The hello must be the first frame of the stream. */
const HELLO_TIMEOUT_MS = 10_000;
/** Time to flush a refusal. */
const REFUSAL_TIMEOUT_MS = 1_000;

export interface InboundEvents {
  /** @param delegations the certificates that a sentry carries */
  validate(hello: Uint8Array, delegations: readonly Uint8Array[]): HelloResult;
  /** The peer was authenticated. Called again on every renewal. */
  accepted(credentials: Credentials): void;
  refused(refusal: Refusal): void;
  /** The messages of one frame from an authenticated peer. */
  messages(messages: Uint8Array[], bytes: number): void;
  /** @param frame undefined for a fragment that does not complete its body. */
  treeFrame(frame: TreeFrame | undefined, bytes: number): void;
  offer(kind: 'offer' | 'pull', offer: Offer, bytes: number): void;
  /** Validators whose messages the peer wants forwarded. */
  wants(addresses: Uint8Array[]): void;
  offence(offence: Violation, error?: unknown): void;
  closed(): void;
}

/** The stream on which a peer sends its consensus messages. */
export class InboundStream {
  readonly #framed: FramedStream;
  readonly #events: InboundEvents;
  readonly #clock: Clock;
  readonly #maxMessageBytes: number;
  /** Undefined until the hello was accepted. */
  #address: string | undefined;
  /** Reassembles a large message, which small ones may overtake. */
  readonly #parts: MessageReassembler;
  readonly #treeFrames: TreeFrameDecoder;
  #refused = false;
  #cancelExpiry: () => void;

  constructor(stream: Stream, maxMessageBytes: number, clock: Clock, events: InboundEvents) {
    this.#events = events;
    this.#clock = clock;
    this.#maxMessageBytes = maxMessageBytes;
    this.#parts = new MessageReassembler(maxMessageBytes);
    this.#treeFrames = new TreeFrameDecoder(maxMessageBytes);
    this.#cancelExpiry = clock.after(HELLO_TIMEOUT_MS, () => this.#stop('handshake_timeout'));
    this.#framed = new FramedStream(stream, MAX_HANDSHAKE_BYTES, clock, {
      frame: (frame) => this.#onFrame(frame),
      writable: () => undefined,
      broken: (offence, error) => events.offence(offence, error),
      closed: () => {
        this.#cancelExpiry();
        if (!this.#refused) this.#framed.abort('ended by the peer');
        events.closed();
      },
    });
  }

  abort(reason: string): void {
    this.#framed.abort(reason);
  }

  #onFrame({ kind, payload }: Frame): void {
    if (this.#refused) return;
    if (kind === FRAME_HELLO) {
      this.#onHello(payload, []);
      return;
    }
    if (kind === FRAME_SENTRY_HELLO) {
      const limits = { maxItems: 1 + MAX_CARRIED, maxItemBytes: MAX_HANDSHAKE_BYTES };
      const [hello, ...delegations] = decodeList(payload, limits);
      this.#onHello(hello!, delegations);
      return;
    }
    const offence = this.#violationOf(kind);
    if (offence !== undefined) {
      this.#stop(offence);
      return;
    }
    if (kind === FRAME_FORWARD_REQUEST) {
      const limits = { maxItems: MAX_VALIDATORS, maxItemBytes: ADDRESS_BYTES };
      this.#events.wants(payload.length === 0 ? [] : decodeList(payload, limits));
      return;
    }
    if (kind === FRAME_OFFER || kind === FRAME_PULL) {
      this.#events.offer(kind === FRAME_OFFER ? 'offer' : 'pull', decodeOffer(payload), payload.length);
      return;
    }
    if (isTreeFrame(kind)) {
      this.#events.treeFrame(this.#treeFrames.decode(kind, payload), payload.length);
      return;
    }
    if (kind === FRAME_PART) {
      const message = this.#parts.add(payload);
      if (message !== undefined) this.#events.messages([message], message.length);
      return;
    }
    const limits = { maxItems: MAX_FRAME_MESSAGES, maxItemBytes: this.#maxMessageBytes };
    this.#events.messages(decodeList(payload, limits), payload.length);
  }

  #violationOf(kind: number): Violation | undefined {
    if (this.#address === undefined) return 'hello_malformed';
    const isDirect = kind === FRAME_MESSAGES || kind === FRAME_PART || kind === FRAME_FORWARD_REQUEST;
    const isOffer = kind === FRAME_OFFER || kind === FRAME_PULL;
    if (!isDirect && !isOffer && !isTreeFrame(kind)) return 'frame_malformed';
    return this.#address === '' ? 'message_unproven' : undefined;
  }

  #onHello(payload: Uint8Array, delegations: readonly Uint8Array[]): void {
    const verdict = this.#events.validate(payload, delegations);
    const { accepted } = verdict;
    const { code, reason } = accepted ? { code: verdict.warning ?? '', reason: '' } : verdict;
    this.#framed.write(encodeFrame(FRAME_VERDICT, encodeVerdict({ accepted, code, reason })));
    this.#cancelExpiry();
    if (!verdict.accepted) {
      this.#refused = true;
      this.#framed.finish(REFUSAL_TIMEOUT_MS);
      this.#events.refused(verdict);
      return;
    }
    this.#address = verdict.address;
    // Room for the list's own length field, and for a largest message alone in its frame.
    this.#framed.maxPayloadBytes = this.#maxMessageBytes + MAX_HANDSHAKE_BYTES;
    this.#cancelExpiry = afterWallTime(this.#clock, verdict.expiresMs, () => this.#stop('certificate_expired'));
    this.#events.accepted({ address: verdict.address, carried: verdict.carried });
  }

  #stop(offence: Violation): void {
    this.#framed.abort(offence);
    this.#events.offence(offence);
  }
}

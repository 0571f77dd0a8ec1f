import {
  FRAME,
  type Frame,
  PART_BYTES,
  partCost,
  STREAM_METHOD,
  STREAM_WINDOW_BYTES,
} from '#actors/pocket/relay/wire/frames.ts';
import { decodeCloseReason, type SocketClose } from '#actors/pocket/relay/wire/socket-close.ts';
import {
  decodeStreamEnd,
  INTERVAL_BYTES,
  INTERVAL_MS,
  StreamIntervals,
} from '#actors/pocket/relay/wire/stream-intervals.ts';
import { SIGNATURE_BYTES } from '#chain/encoding/sizes.ts';
import { verifyBatch } from '#chain/relays/batch-signature.ts';
import { encodeHttpRequest } from '#chain/relays/relay.ts';
import { LARGE_SHARE } from '#runtime/io/http/byte-budget.ts';
import { TICK_MS } from '#runtime/io/http/frame-channel.ts';
import { INVALID_ANSWER } from './failures.ts';
import type { BodyPort } from './options.ts';
import type { PendingRelay, RelayStream, StreamSink } from './pending-relay.ts';
import type { SignedRelay } from './relay-signer.ts';
import type { Payer, Route, SocketEnd } from './types.ts';

/** Credit is returned in steps of this size. */
const CREDIT_STEP_BYTES = STREAM_WINDOW_BYTES / 4;
/** An interval that is not sealed within this time ends the stream, so that no data stays unsigned for long. */
const SEAL_TICKS = (6 * INTERVAL_MS) / TICK_MS;
/** The timeout of a relay that pays for an interval or carries a message. */
const RELAY_TIMEOUT_MS = 15_000;
const NOTHING = new Uint8Array();

/** Receives a stream: verifies its seals, pays for its intervals, and grants credit as its reader consumes it. */
export class InboundStream implements RelayStream {
  readonly #port: BodyPort;
  /** The route of the latest payment. */
  #route: Route;
  readonly #payer: Payer | undefined;
  readonly #intervals: StreamIntervals;
  readonly #startMs = performance.now();
  #queue: { readonly data: Uint8Array; readonly flags: number }[] = [];
  #queuedBytes = 0;
  #receivedBytes = 0;
  #consumedBytes = 0;
  #creditedBytes = 0;
  #unsealedTicks = 0;
  #sink: StreamSink | undefined;
  #isPaused = true;
  #end: SocketEnd | undefined;

  constructor({ pending, hash }: SignedRelay, port: BodyPort) {
    this.#port = port;
    this.#route = pending.route;
    this.#payer = pending.payer;
    this.#intervals = new StreamIntervals(hash);
  }

  connect(sink: StreamSink): void {
    this.#sink = sink;
    this.#deliver();
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#deliver();
  }

  abort(reason: string, close?: SocketClose): void {
    this.#end ??= { reason };
    this.#port.cancel(close);
    this.#deliver();
  }

  close(reason = 'RELAY_CANCELLED', close?: SocketClose): void {
    if (this.#queue.length > 0) this.#end = { reason };
    this.#queue = [];
    this.#release(this.#queuedBytes);
    this.abort(reason, close);
  }

  onFrame({ type, value, data }: Frame): void {
    if (type === FRAME.PART) {
      this.#onPart(data, value);
      return;
    }
    this.#unsealedTicks = 0;
    const signature = type === FRAME.SEAL ? data : data.subarray(0, SIGNATURE_BYTES);
    const rest = data.subarray(SIGNATURE_BYTES);
    const result = type === FRAME.SEAL ? this.#intervals.seal() : this.#intervals.end(value, rest);
    if (!verifyBatch('response', this.#route.servicer.public_key, [result], signature)) {
      this.close(INVALID_ANSWER.reason);
    } else if (type === FRAME.END) {
      this.#end = { ...decodeStreamEnd(value), ...(rest.length > 0 && { closeReason: decodeCloseReason(rest) }) };
      this.#port.finish();
      this.#deliver();
    }
  }

  tick(): void {
    if (this.#intervals.isOpen && ++this.#unsealedTicks > SEAL_TICKS) this.close(INVALID_ANSWER.reason);
  }

  async sendRelays(requests: readonly { method: string; body: Uint8Array }[]): Promise<PendingRelay[]> {
    const route = await this.#port.options.renew(this.#route);
    this.#route = route;
    const relays = requests.map(({ method, body }) => ({
      payload: encodeHttpRequest({ method, path: `/${this.#port.id}`, headers: [], body }),
      units: this.#port.options.price(route, body),
    }));
    this.#payer?.requireUnits(relays.reduce((sum, { units }) => sum + units, 0n));
    return this.#port.send(route, relays, { timeoutMs: RELAY_TIMEOUT_MS, payer: this.#payer });
  }

  #onPart(data: Uint8Array, flags: number): void {
    const bytes = partCost(data.length);
    const { isOpen, isFull, count } = this.#intervals;
    this.#receivedBytes += bytes;
    const isWithinWindow = this.#receivedBytes <= this.#creditedBytes + STREAM_WINDOW_BYTES;
    if (data.length > PART_BYTES || isFull || !isWithinWindow || (!isOpen && count > this.#maxPayments())) {
      this.close(INVALID_ANSWER.reason);
    } else if (!this.#port.options.budget.take(bytes, this.#queuedBytes > PART_BYTES ? LARGE_SHARE : 1)) {
      // Streams whose readers are behind run out of memory before the others do.
      this.abort('GATEWAY_FULL');
    } else {
      this.#intervals.addPart(flags, data);
      // The copy does not keep the socket's whole read buffer alive.
      this.#queue.push({ data: Buffer.from(data), flags });
      this.#queuedBytes += bytes;
      // The relay that opened the stream has paid for the first interval.
      if (!isOpen && count > 0) this.#pay();
      this.#deliver();
    }
  }

  /** A servicer that seals intervals early would be paid more often than the stream's size and duration justify. */
  #maxPayments(): number {
    return this.#receivedBytes / INTERVAL_BYTES + (performance.now() - this.#startMs) / INTERVAL_MS + 1;
  }

  /** The outcome does not matter here: a servicer that lacks a payment ends the stream, and says so. */
  #pay(): void {
    this.sendRelays([{ method: STREAM_METHOD.PAY, body: NOTHING }]).catch(() => this.abort('RELAY_STREAM_UNPAID'));
  }

  #deliver(): void {
    while (this.#sink !== undefined && !this.#isPaused && this.#queue.length > 0) {
      const { data, flags } = this.#queue.shift()!;
      this.#release(partCost(data.length));
      this.#sink.onPart(data, flags);
    }
    if (this.#end === undefined) {
      if (this.#consumedBytes - this.#creditedBytes < CREDIT_STEP_BYTES) return;
      this.#port.credit(this.#consumedBytes - this.#creditedBytes);
      this.#creditedBytes = this.#consumedBytes;
    } else if (this.#queue.length === 0) {
      const sink = this.#sink;
      this.#sink = undefined;
      sink?.onEnd(this.#end);
    }
  }

  #release(bytes: number): void {
    this.#queuedBytes -= bytes;
    this.#consumedBytes += bytes;
    this.#port.options.budget.release(bytes);
  }
}

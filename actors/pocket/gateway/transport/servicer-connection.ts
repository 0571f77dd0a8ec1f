import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import {
  DRAINED_CLOSE_CODE,
  decodeAnswers,
  decodeFrame,
  encodeFrame,
  FORM,
  FRAME,
  type Frame,
  type FramedAnswer,
  PART_BYTES,
  type SignedAnswers,
} from '#actors/pocket/relay/wire/frames.ts';
import { NORMAL_CLOSURE, type SocketClose } from '#actors/pocket/relay/wire/socket-close.ts';
import { ensure } from '#chain/encoding/canonical.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { ANSWER, encodeRelayResult, MAX_RELAYS } from '#chain/relays/relay.ts';
import { sha256Each } from '#chain/relays/relay-leaves.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { type ChannelEnd, FrameChannel, TICK_MS } from '#runtime/io/http/frame-channel.ts';
import { failureOfCode, failureOfRefusal, INVALID_ANSWER } from './failures.ts';
import { InboundAnswer } from './inbound-answer.ts';
import { InboundStream } from './inbound-stream.ts';
import type { BodyPort, TransportOptions } from './options.ts';
import { PendingRelay } from './pending-relay.ts';
import { recordOf, type SignedRelay, type VerifiedAnswers } from './relay-signer.ts';
import { Upload } from './upload.ts';

/** A connection without relays or streams is closed after this long, well before the servicer would close it. */
const IDLE_TICKS = 60_000 / TICK_MS;
/** Only the code at the start of a refusal is read. */
const REFUSAL_BYTES = 100;

/** True if this many relays and payload bytes fit into one BATCH frame. A larger relay travels alone, in parts. */
export function canShareBatch(relays: number, bytes: number): boolean {
  return relays <= MAX_RELAYS && bytes <= PART_BYTES;
}

/** A relay that has been sent, until the last frame of its answer. */
interface Exchange {
  readonly relay: SignedRelay;
  upload: Upload | undefined;
  /** Receives the frames that follow the answer. */
  body: InboundAnswer | InboundStream | undefined;
}

/** The gateway's end of a WebSocket: sends batches, and hands each answer to its relay as it arrives. */
export class ServicerConnection {
  readonly #closure = Promise.withResolvers<void>();
  readonly closed = this.#closure.promise;
  readonly #options: TransportOptions;
  readonly #channel: FrameChannel;
  readonly #exchanges = new Map<number, Exchange>();
  #nextId = 1;
  #idleTicks = 0;
  #isGoingAway = false;

  constructor(webSocket: WebSocket, socket: Duplex, options: TransportOptions) {
    this.#options = options;
    this.#channel = new FrameChannel(webSocket, socket, options.budget, {
      onFrame: (bytes) => this.#onFrame(decodeFrame(bytes)),
      onTick: () => this.#onTick(),
      onClose: (end) => this.#onClose(end),
    });
  }

  get isUsable(): boolean {
    return this.#channel.isOpen && !this.#isGoingAway;
  }

  /** @param pending relays with the same route. Unless it is one relay, `canShareBatch` must hold for them. */
  send(pending: readonly PendingRelay[]): void {
    const obstacle = this.#findObstacle();
    if (obstacle !== null) {
      for (const relay of pending) relay.abandon(obstacle);
      return;
    }
    const firstId = this.#nextId;
    const { relays, bytes } = this.#options.signer.sign(firstId, pending);
    this.#nextId += relays.length;
    this.#idleTicks = 0;
    const isLarge = !canShareBatch(1, pending[0]!.payload.length);
    for (const relay of relays) {
      const id = firstId + relay.index;
      this.#exchanges.set(id, { relay, upload: undefined, body: undefined });
      relay.pending.onAbandon = () => this.#cancel(id);
      relay.pending.isSent = !isLarge;
    }
    if (!isLarge) {
      this.#channel.send(encodeFrame(FRAME.BATCH, firstId, relays.length, bytes));
    } else if (this.#options.budget.take(bytes.length)) {
      const upload = new Upload(firstId, bytes, pending[0]!, this.#options.budget);
      this.#exchanges.get(firstId)!.upload = upload;
      this.#channel.wake(upload);
    } else {
      pending[0]!.abandon('GATEWAY_FULL');
    }
  }

  close(): Promise<void> {
    this.#channel.terminate();
    return this.closed;
  }

  #findObstacle(): string | null {
    if (this.#isGoingAway) return 'RELAY_SERVICER_STOPPING';
    if (!this.#channel.isOpen) return 'HTTP_BROKEN';
    return this.#channel.isCongested ? 'RELAY_SERVER_FULL' : null;
  }

  /** Frames about unknown relays are ignored: they can cross a CANCEL. */
  #onFrame(frame: Frame): void {
    const { type, id } = frame;
    if (type === FRAME.ANSWERS) {
      this.#onAnswers(decodeAnswers(frame));
    } else if (type === FRAME.REFUSAL) {
      this.#onRefusal(frame);
    } else if (type === FRAME.GOAWAY) {
      this.#isGoingAway = true;
    } else {
      const isBody = type === FRAME.PART || type === FRAME.SEAL || type === FRAME.END;
      ensure(isBody, 'RELAY', 'frame', 'is not one that a servicer sends');
      const exchange = this.#exchanges.get(id);
      if (exchange?.body !== undefined) exchange.body.onFrame(frame);
      else exchange?.relay.pending.abandon(INVALID_ANSWER.reason);
    }
  }

  #onRefusal({ id, value: count, data }: Frame): void {
    ensure(count <= MAX_RELAYS, 'RELAY', 'refusal', 'covers too many relays');
    const failure = failureOfRefusal(Buffer.from(data.subarray(0, REFUSAL_BYTES)).toString());
    for (let i = 0; i < count; i++) {
      const exchange = this.#exchanges.get(id + i);
      ensure(exchange?.body === undefined, 'RELAY', 'refusal', 'follows an answer');
      this.#forget(id + i);
      exchange?.relay.pending.refuse(failure);
    }
  }

  /** The parts of an answer can arrive before its signature is verified, so their receivers are set up first. */
  #onAnswers({ signature, answers }: SignedAnswers): void {
    const exchanges = answers.map((answer) => this.#takeAnswer(answer));
    const publicKey = exchanges.find((exchange) => exchange !== undefined)?.relay.pending.route.servicer.public_key;
    if (publicKey === undefined) return;
    const dataHashes = sha256Each(answers.map(({ data }) => data));
    const results = answers.map(({ requestHash, code, form, data }, i) =>
      encodeRelayResult({ requestHash, code, payloadHash: form === FORM.PARTS ? data : dataHashes[i]! }),
    );
    this.#options.signer.verify(publicKey, results, signature).then(
      (verified) => {
        for (const [i, exchange] of exchanges.entries()) {
          if (exchange === undefined) continue;
          const isOwn = equalBytes(exchange.relay.pending.route.servicer.public_key, publicKey);
          deliver(exchange, answers[i]!, isOwn ? verified : null, i);
        }
      },
      (error: unknown) => {
        for (const exchange of exchanges) exchange?.relay.pending.abandon(toErrorRecord(error).code);
      },
    );
  }

  /** Returns the exchange that waits for this answer, if there is one. */
  #takeAnswer(answer: FramedAnswer): Exchange | undefined {
    const { id, form, length } = answer;
    const exchange = this.#exchanges.get(id);
    if (exchange === undefined || exchange.body !== undefined) return undefined;
    const { relay } = exchange;
    if (!equalBytes(answer.requestHash, relay.hash) || !relay.pending.isSent)
      relay.pending.abandon(INVALID_ANSWER.reason);
    else if (length > this.#options.config.max_answer_bytes) relay.pending.abandon('RELAY_ANSWER_TOO_LARGE');
    else if (form === FORM.INLINE) this.#forget(id);
    else if (form === FORM.PARTS) exchange.body = new InboundAnswer(relay.pending, answer, this.#portOf(id));
    else exchange.body = new InboundStream(relay, this.#portOf(id));
    return relay.pending.isSettled ? undefined : exchange;
  }

  #portOf(id: number): BodyPort {
    return {
      id,
      options: this.#options,
      send: (route, relays, options) => {
        const pending = relays.map(({ payload, units }) => new PendingRelay(route, payload, units, options));
        this.send(pending);
        return pending;
      },
      credit: (bytes) => this.#channel.send(encodeFrame(FRAME.CREDIT, id, bytes)),
      finish: () => this.#forget(id),
      cancel: (close) => this.#cancel(id, close),
    };
  }

  #cancel(id: number, close?: SocketClose): void {
    const exchange = this.#exchanges.get(id);
    if (exchange === undefined) return;
    this.#forget(id);
    this.#channel.send(encodeFrame(FRAME.CANCEL, id, close?.code, close && Buffer.from(close.reason)));
    exchange.body?.abort('RELAY_CANCELLED');
  }

  #forget(id: number): void {
    this.#exchanges.get(id)?.upload?.release();
    this.#exchanges.delete(id);
  }

  #onTick(): void {
    for (const { body } of this.#exchanges.values()) if (body instanceof InboundStream) body.tick();
    this.#idleTicks = this.#exchanges.size === 0 ? this.#idleTicks + 1 : 0;
    if (this.#idleTicks > IDLE_TICKS) this.#channel.close(NORMAL_CLOSURE);
  }

  #onClose({ cause, closeCode }: ChannelEnd): void {
    const isDrained = cause === 'closed' && closeCode === DRAINED_CLOSE_CODE;
    const reasons = {
      closed: 'HTTP_BROKEN',
      failed: 'HTTP_BROKEN',
      invalid: INVALID_ANSWER.reason,
      timeout: 'HTTP_TIMEOUT',
    };
    const reason = isDrained ? 'RELAY_SERVICER_STOPPING' : reasons[cause];
    for (const [id, { relay, body }] of this.#exchanges) {
      this.#forget(id);
      if (body !== undefined) body.abort(reason);
      else relay.pending.settle({ reason, mayBeDone: relay.pending.isSent && !isDrained });
    }
    this.#closure.resolve();
  }
}

/** @param verified null if the signature is invalid. @param position of the answer under its signature */
function deliver(
  { relay, body }: Exchange,
  answer: FramedAnswer,
  verified: VerifiedAnswers | null,
  position: number,
): void {
  const { pending } = relay;
  if (verified === null || answer.code !== ANSWER.SERVED || pending.isSettled) {
    const hasResponse = answer.code === ANSWER.BACKEND_DOWN && answer.form === FORM.INLINE && answer.length > 0;
    if (verified === null) pending.settle(INVALID_ANSWER);
    else pending.refuse({ ...failureOfCode(answer.code), ...(hasResponse && { refusal: answer.data }) });
    body?.close();
    return;
  }
  const record = recordOf(relay, verified, position);
  if (body instanceof InboundAnswer) body.confirm(record);
  else pending.settle({ payload: answer.data, record, stream: body });
}

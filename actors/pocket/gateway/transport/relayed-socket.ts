import { setTimeout as pause } from 'node:timers/promises';
import { PART_BYTES, PART_FLAG, partCost, STREAM_METHOD } from '#actors/pocket/relay/wire/frames.ts';
import type { SocketClose } from '#actors/pocket/relay/wire/socket-close.ts';
import type { HttpHeader } from '#chain/relays/relay.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { LARGE_SHARE } from '#runtime/io/http/byte-budget.ts';
import { INVALID_ANSWER, SESSION_CODES } from './failures.ts';
import type { TransportOptions } from './options.ts';
import type { RelayStream } from './pending-relay.ts';
import { canShareBatch } from './servicer-connection.ts';
import type { BackendSocket, RelayFailure, SocketEnd, SocketMessage } from './types.ts';

/**
 * Messages that wait for the previous batch to be acknowledged. One more closes the socket with GATEWAY_FULL. A client
 * is paused long before, but one read of 64 KiB from its connection can hold 10,922 messages.
 */
const MAX_QUEUED = 16_384;
/** A message that crosses the backend's close fails with one of these. The end of the stream is then on its way. */
const CLOSING_CODES: ReadonlySet<string> = new Set(['RELAY_BACKEND_DOWN', 'RELAY_BACKEND_TIMEOUT']);
/** Around a session change, the gateway and the servicer can briefly disagree about which session is open. */
const SESSION_TRIES = 3;
const SESSION_RETRY_MS = 200;

interface Outgoing {
  readonly method: string;
  readonly body: Uint8Array;
  resolve(failure: RelayFailure | null): void;
}

/** A WebSocket to a backend. Incoming messages are the parts of a stream, and each outgoing message is a relay. */
export class RelayedSocket implements BackendSocket {
  readonly headers: readonly HttpHeader[];
  readonly closed: Promise<SocketEnd>;
  readonly #stream: RelayStream;
  readonly #transport: TransportOptions;
  readonly #outgoing: Outgoing[] = [];
  #listener: ((message: SocketMessage) => void) | undefined;
  /** The parts of the message that is arriving. */
  #parts: Uint8Array[] = [];
  #partBytes = 0;
  #isPaused = false;
  #isSending = false;
  #endReason: string | undefined;

  constructor(stream: RelayStream, headers: readonly HttpHeader[], transport: TransportOptions) {
    this.#transport = transport;
    this.headers = headers;
    this.#stream = stream;
    this.closed = new Promise((resolve) => {
      stream.connect({
        onPart: (data, flags) => this.#onPart(data, flags),
        onEnd: (end) => {
          this.#endReason ??= end.reason;
          this.#dropParts();
          resolve(end);
        },
      });
    });
  }

  send({ data, isBinary }: SocketMessage): Promise<RelayFailure | null> {
    const { budget } = this.#transport;
    if (this.#endReason === undefined && (this.#outgoing.length >= MAX_QUEUED || !budget.take(data.length)))
      this.#fail('GATEWAY_FULL');
    if (this.#endReason !== undefined) return Promise.resolve({ reason: this.#endReason, mayBeDone: false });
    return new Promise((resolve) => {
      this.#outgoing.push({ method: isBinary ? STREAM_METHOD.BINARY : STREAM_METHOD.TEXT, body: data, resolve });
      if (!this.#isSending) void this.#sendAll();
    });
  }

  onMessage(listener: (message: SocketMessage) => void): void {
    this.#listener = listener;
    if (!this.#isPaused) this.#stream.resume();
  }

  pause(): void {
    this.#isPaused = true;
    this.#stream.pause();
  }

  resume(): void {
    this.#isPaused = false;
    if (this.#listener !== undefined) this.#stream.resume();
  }

  close(): void {
    this.#stream.close();
  }

  forwardClose(close: SocketClose): void {
    this.#stream.close('RELAY_CANCELLED', close);
  }

  #onPart(data: Uint8Array, flags: number): void {
    const { budget, config } = this.#transport;
    const isLast = (flags & PART_FLAG.ENDS_MESSAGE) !== 0;
    if (this.#partBytes + data.length > config.max_answer_bytes) {
      this.#stream.close('RELAY_ANSWER_TOO_LARGE');
    } else if (isLast) {
      const message = this.#parts.length === 0 ? data : Buffer.concat([...this.#parts, data]);
      this.#dropParts();
      this.#listener!({ data: message, isBinary: (flags & PART_FLAG.BINARY) !== 0 });
    } else if (data.length !== PART_BYTES) {
      this.#stream.close(INVALID_ANSWER.reason);
    } else if (budget.take(data.length, LARGE_SHARE)) {
      this.#parts.push(data);
      this.#partBytes += data.length;
    } else {
      this.#stream.close('GATEWAY_FULL');
    }
  }

  #dropParts(): void {
    this.#transport.budget.release(this.#partBytes);
    this.#parts = [];
    this.#partBytes = 0;
  }

  /** A servicer keeps the order within a batch but not between batches, so only one batch is under way at a time. */
  async #sendAll(): Promise<void> {
    this.#isSending = true;
    while (this.#outgoing.length > 0) {
      const messages = this.#takeBatch();
      const failures = await this.#sendBatch(messages);
      for (const [i, { body, resolve }] of messages.entries()) {
        this.#transport.budget.release(body.length);
        resolve(failures[i]!);
      }
      const failure = failures.find((one) => one !== null);
      if (failure) this.#fail(failure.reason);
    }
    this.#isSending = false;
  }

  #takeBatch(): Outgoing[] {
    let bytes = 0;
    const end = this.#outgoing.findIndex(({ body }, i) => {
      bytes += partCost(body.length);
      return i > 0 && !canShareBatch(i + 1, bytes);
    });
    return this.#outgoing.splice(0, end < 0 ? this.#outgoing.length : end);
  }

  async #sendBatch(messages: readonly Outgoing[]): Promise<(RelayFailure | null)[]> {
    try {
      for (let tries = 1; this.#endReason === undefined; tries++) {
        const relays = await this.#stream.sendRelays(messages);
        const outcomes = await Promise.all(relays.map(({ outcome }) => outcome));
        const failures = outcomes.map((outcome) => ('reason' in outcome ? outcome : null));
        if (tries === SESSION_TRIES || !failures.every((one) => one !== null && SESSION_CODES.has(one.reason)))
          return failures;
        await pause(SESSION_RETRY_MS);
      }
    } catch (error) {
      this.#fail(toErrorRecord(error).code);
    }
    return messages.map(() => ({ reason: this.#endReason!, mayBeDone: false }));
  }

  /** Sends nothing more. The messages that have arrived are still delivered. */
  #fail(reason: string): void {
    this.#endReason ??= reason;
    if (!CLOSING_CODES.has(reason)) this.#stream.abort(reason);
  }
}

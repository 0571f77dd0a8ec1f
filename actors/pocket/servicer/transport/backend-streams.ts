import { finished, type Readable } from 'node:stream';
import type { WebSocket } from 'ws';
import { PART_FLAG, STREAM_METHOD } from '#actors/pocket/relay/wire/frames.ts';
import {
  ABNORMAL_CLOSURE,
  decodeCloseReason,
  isCloseCode,
  NO_STATUS,
  type SocketClose,
} from '#actors/pocket/relay/wire/socket-close.ts';
import { ANSWER } from '#chain/relays/relay.ts';
import { TICK_MS } from '#runtime/io/http/frame-channel.ts';
import type { AcceptedRelay } from '../batch-handler.ts';
import type { Backend } from '../io/backend.ts';
import type { OutboundStream, StreamInput } from './outbound-stream.ts';

/** The time that a backend has to read a message. */
const SEND_TIMEOUT_MS = 10_000;
/** The time that a backend has to read the last messages and complete the closing handshake. */
const CLOSE_TIMEOUT_MS = 10_000;
/** Pings find a backend that is frozen or cut off, and keep a proxy from closing an idle socket. */
const PING_TICKS = 10_000 / TICK_MS;
const SILENCE_TICKS = 30_000 / TICK_MS;
const NORMAL_CLOSURE = 1_000;

/** Feeds a stream with the body of a backend's response. */
export function pipeBody(body: Readable, stream: OutboundStream): StreamInput {
  body.pause().on('data', (chunk: Buffer) => stream.push(chunk, 0));
  finished(body, (error) => stream.end({ reason: error ? 'RELAY_BACKEND_BROKEN' : 'RELAY_BACKEND_CLOSED' }));
  return body;
}

/** Feeds a stream with the messages of a backend's WebSocket, and forwards the messages of the gateway. */
export class BackendSocket implements StreamInput {
  readonly stream: OutboundStream;
  readonly #webSocket: WebSocket;
  readonly #backend: Pick<Backend, 'canSend' | 'redact'>;
  #silentTicks = 0;

  constructor(webSocket: WebSocket, backend: Pick<Backend, 'canSend' | 'redact'>, stream: OutboundStream) {
    this.stream = stream;
    this.#webSocket = webSocket;
    this.#backend = backend;
    const onLife = (): void => {
      this.#silentTicks = 0;
    };
    webSocket.on('ping', onLife).on('pong', onLife);
    webSocket.on('message', (data: Buffer, isBinary) => {
      onLife();
      stream.push(backend.redact(data), PART_FLAG.ENDS_MESSAGE | (isBinary ? PART_FLAG.BINARY : 0));
    });
    webSocket.once('close', (closeCode, reason) => {
      if (closeCode === ABNORMAL_CLOSURE) return stream.end({ reason: 'RELAY_BACKEND_BROKEN' });
      const closeReason = decodeCloseReason(backend.redact(reason, true));
      stream.end({ reason: 'RELAY_BACKEND_CLOSED', closeCode, closeReason });
    });
  }

  /** Closes the backend's socket as the client has closed its own. An invalid code is ignored. */
  forwardClose({ code, reason }: SocketClose): void {
    if (code === ABNORMAL_CLOSURE) this.#webSocket.terminate();
    else if (code === NO_STATUS) this.#webSocket.close();
    else if (isCloseCode(code)) this.#webSocket.close(code, reason);
  }

  /** Returns the relay's answer code. A message that is rejected ends the socket, so that no later one overtakes it. */
  forward({ request, admission }: AcceptedRelay): number | Promise<number> {
    const code = admission === ANSWER.SERVED ? this.#check(request.body) : admission;
    if (code !== ANSWER.SERVED) {
      this.stream.end({ reason: 'RELAY_REFUSED' });
      return code;
    }
    this.stream.keepAlive();
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.#webSocket.terminate(), SEND_TIMEOUT_MS);
      this.#webSocket.send(request.body, { binary: request.method === STREAM_METHOD.BINARY }, (error) => {
        clearTimeout(timer);
        resolve(error ? ANSWER.BACKEND_TIMEOUT : ANSWER.SERVED);
      });
    });
  }

  tick(): void {
    // A paused socket receives nothing from the backend.
    if (this.#webSocket.isPaused) return;
    if (++this.#silentTicks > SILENCE_TICKS) this.#webSocket.terminate();
    else if (this.#silentTicks % PING_TICKS === 0) this.#webSocket.ping();
  }

  pause(): void {
    this.#webSocket.pause();
  }

  resume(): void {
    this.#webSocket.resume();
  }

  destroy(): void {
    // A paused socket would not read the backend's close frame.
    this.#webSocket.resume();
    this.#webSocket.close(NORMAL_CLOSURE);
    setTimeout(() => this.#webSocket.terminate(), CLOSE_TIMEOUT_MS).unref();
  }

  #check(message: Uint8Array): number {
    if (this.stream.isEnding) return ANSWER.BACKEND_DOWN;
    return this.#backend.canSend(message) ? ANSWER.SERVED : ANSWER.REQUEST_FORBIDDEN;
  }
}

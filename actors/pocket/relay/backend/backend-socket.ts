import type { WebSocket } from 'ws';
import { TICK_MS } from '#runtime/io/http/frame-channel.ts';
import {
  ABNORMAL_CLOSURE,
  decodeCloseReason,
  isCloseCode,
  NO_STATUS,
  NORMAL_CLOSURE,
  type SocketClose,
} from '../wire/socket-close.ts';
import type { StreamEnd } from '../wire/stream-intervals.ts';
import type { Backend } from './backend.ts';

/** The time that a backend has to read a message. */
const SEND_TIMEOUT_MS = 10_000;
/** The time that a backend has to read the last messages and complete the closing handshake. */
const CLOSE_TIMEOUT_MS = 10_000;
/** Pings find a backend that is frozen or cut off, and keep a proxy from closing an idle socket. */
const PING_TICKS = 10_000 / TICK_MS;
const SILENCE_TICKS = 30_000 / TICK_MS;

export interface BackendSocketListener {
  onMessage(data: Uint8Array, isBinary: boolean): void;
  onEnd(end: StreamEnd): void;
}

/** An open WebSocket to a backend. What it receives is masked, and it ends if the backend is silent. */
export class BackendSocket {
  readonly #webSocket: WebSocket;
  #silentTicks = 0;

  constructor(webSocket: WebSocket, backend: Pick<Backend, 'redact'>, listener: BackendSocketListener) {
    this.#webSocket = webSocket;
    const onLife = (): void => {
      this.#silentTicks = 0;
    };
    webSocket.on('ping', onLife).on('pong', onLife);
    webSocket.on('message', (data: Buffer, isBinary) => {
      onLife();
      listener.onMessage(backend.redact(data), isBinary);
    });
    webSocket.once('close', (closeCode, reason) => {
      if (closeCode === ABNORMAL_CLOSURE) return listener.onEnd({ reason: 'RELAY_BACKEND_BROKEN' });
      const closeReason = decodeCloseReason(backend.redact(reason, true));
      listener.onEnd({ reason: 'RELAY_BACKEND_CLOSED', closeCode, closeReason });
    });
  }

  /** Resolves with true once the message is written. The caller has passed it through `Backend.canSend`. */
  send(data: Uint8Array, isBinary: boolean): Promise<boolean> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.#webSocket.terminate(), SEND_TIMEOUT_MS);
      this.#webSocket.send(data, { binary: isBinary }, (error) => {
        clearTimeout(timer);
        resolve(!error);
      });
    });
  }

  /** Closes the backend's socket as the client has closed its own. An invalid code is ignored. */
  forwardClose({ code, reason }: SocketClose): void {
    if (code === ABNORMAL_CLOSURE) this.#webSocket.terminate();
    else if (code === NO_STATUS) this.#webSocket.close();
    else if (isCloseCode(code)) this.#webSocket.close(code, reason);
  }

  /** Call this every `TICK_MS`. */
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
}

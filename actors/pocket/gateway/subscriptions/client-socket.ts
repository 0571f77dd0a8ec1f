import type { Socket } from 'node:net';
import type { WebSocket } from 'ws';
import { MAX_REASON_BYTES, NO_STATUS, type SocketClose } from '#actors/pocket/relay/wire/socket-close.ts';
import type { SocketMessage } from '../transport/types.ts';

/** A client with this many unanswered messages is not read until one is answered. */
const MAX_IN_PROGRESS = 256;
/** The header of a masked control frame. */
const CONTROL_HEADER_BYTES = 6;
const MAX_MISSED_PINGS = 2;

/** A client's WebSocket, with flow control, a heartbeat, and a count of the memory that it holds. */
export class ClientSocket {
  /** Resolves after the last message, with the client's close. */
  readonly closed: Promise<SocketClose>;
  /** Aborts when the gateway drops the client, and no longer owes it anything. */
  readonly #dropped: AbortController;
  readonly #webSocket: WebSocket;
  #inProgress = 0;
  #inProgressBytes = 0;
  /** Of a message that has not arrived completely. */
  #partialBytes = 0;
  #missedPings = 0;
  /** True once the gateway closes the socket. A client's own close does not void the messages before it. */
  #isClosing = false;
  #onIdle: (() => void) | undefined;

  constructor(webSocket: WebSocket, socket: Socket, dropped: AbortController) {
    this.#dropped = dropped;
    this.closed = new Promise((resolve) => {
      webSocket.once('close', (code, reason) => resolve({ code, reason: String(reason) }));
    });
    this.#webSocket = webSocket;
    socket.prependListener('data', (chunk: Buffer) => {
      this.#partialBytes += chunk.length;
      this.#missedPings = 0;
    });
    const onControlFrame = (data: Buffer): void => {
      this.#partialBytes = Math.max(0, this.#partialBytes - data.length - CONTROL_HEADER_BYTES);
    };
    // After an error the library closes the socket, with the fitting close code.
    webSocket
      .on('ping', onControlFrame)
      .on('pong', onControlFrame)
      .on('error', () => undefined);
  }

  get heldBytes(): number {
    return this.#partialBytes + this.#inProgressBytes + this.#webSocket.bufferedAmount;
  }

  /** @param handle resolves when the message has been answered, and never rejects */
  onMessage(handle: (message: SocketMessage) => Promise<void>): void {
    this.#webSocket.on('message', (data: Buffer, isBinary) => {
      this.#partialBytes = 0;
      if (this.#onIdle !== undefined || this.#isClosing) return;
      this.#inProgressBytes += data.length;
      if (++this.#inProgress === MAX_IN_PROGRESS) this.#webSocket.pause();
      void handle({ data, isBinary }).then(() => {
        this.#inProgressBytes -= data.length;
        if (this.#inProgress-- === MAX_IN_PROGRESS) this.#webSocket.resume();
        if (this.#inProgress === 0) this.#onIdle?.();
      });
    });
  }

  send(data: string | Uint8Array, isBinary = false, onWritten?: () => void): void {
    this.#webSocket.send(data, { binary: isBinary }, onWritten);
  }

  /** Drops a client that has sent nothing since the last two pings. */
  ping(): void {
    if (this.#webSocket.readyState === this.#webSocket.CLOSED) return;
    if (this.#missedPings++ < MAX_MISSED_PINGS || this.#webSocket.isPaused) this.#webSocket.ping();
    else this.terminate();
  }

  /** @param reason cut to the length that a close frame can carry */
  close(code: number, reason: string): void {
    const { read } = new TextEncoder().encodeInto(reason, new Uint8Array(MAX_REASON_BYTES));
    this.#isClosing = true;
    this.#webSocket.resume();
    this.#webSocket.close(code === NO_STATUS ? undefined : code, reason.slice(0, read));
  }

  /** Ignores further messages, and closes once those in progress are answered. */
  closeWhenIdle(code: number, reason: string): void {
    this.#onIdle = () => this.close(code, reason);
    if (this.#inProgress === 0) this.#onIdle();
  }

  terminate(): void {
    this.#isClosing = true;
    this.#webSocket.terminate();
    this.#dropped.abort();
  }
}

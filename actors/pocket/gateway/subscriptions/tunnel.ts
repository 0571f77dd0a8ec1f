import type { SocketClose } from '#actors/pocket/relay/wire/socket-close.ts';
import type { SocketEnd, SocketMessage } from '../transport/types.ts';
import type { PaidSocket } from './backend-dialer.ts';

/** The backend is not read while the client has more than this to read. */
const HIGH_WATER_BYTES = 256 * 1024;

export interface TunnelListener {
  /** Calls `onWritten` once the message has left for the client. */
  onMessage(message: SocketMessage, onWritten: () => void): void;
  onEnd(end: SocketEnd): void;
}

/** Carries messages between a client and one backend, unchanged. Their state is unknown, so a tunnel cannot move. */
export class Tunnel {
  /** True once a message has passed in either direction. */
  isUsed = false;
  readonly #backend: PaidSocket;
  #unwrittenBytes = 0;
  #hasOnlyCalls = true;
  /** Messages sent, less messages received. */
  #unanswered = 0;

  constructor(backend: PaidSocket, listener: TunnelListener) {
    this.#backend = backend;
    const { socket } = backend;
    socket.onMessage((message) => {
      this.isUsed = true;
      if (--this.#unanswered < 0) this.#hasOnlyCalls = false;
      backend.seat.tracker.epoch++;
      this.#unwrittenBytes += message.data.length;
      if (this.#unwrittenBytes > HIGH_WATER_BYTES) socket.pause();
      listener.onMessage(message, () => {
        this.#unwrittenBytes -= message.data.length;
        if (this.#unwrittenBytes === 0) socket.resume();
      });
    });
    void socket.closed.then((end) => listener.onEnd(end));
  }

  get servicer(): string {
    return this.#backend.seat.address;
  }

  /** True if the tunnel has carried only calls that start no subscription, and all are answered. */
  get isIdle(): boolean {
    return this.#hasOnlyCalls && this.#unanswered === 0;
  }

  /** Resolves when the servicer has forwarded the message. A failure ends the tunnel. */
  async send(message: SocketMessage, isPlainCall: boolean): Promise<void> {
    this.isUsed = true;
    this.#hasOnlyCalls &&= isPlainCall;
    this.#unanswered++;
    await this.#backend.socket.send(message);
  }

  forwardClose(close: SocketClose): void {
    this.#backend.socket.forwardClose(close);
  }

  close(): void {
    this.#backend.socket.close();
  }
}

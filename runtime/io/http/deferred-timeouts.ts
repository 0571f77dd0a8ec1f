import { Socket } from 'node:net';

/** A socket's timeout begins this much later at most. */
const DEFER_MS = 250;

/**
 * `node:http` sets a socket's timeout twice for each request, and renews it with each read and write. That is about a
 * twentieth of a small request's CPU time. Here a new timeout stays off until the next sweep, so a busy connection has none.
 *
 * Answering reads without `node:http` would save 43 % of their CPU time, but would put a second HTTP parser, with its
 * own limits and timeouts, on the public port.
 */
export class DeferredTimeouts {
  /** The sockets whose timer is off, with the timeout that each will get. */
  readonly #wanted = new Map<Socket, number>();
  readonly #setTimeout: Socket['setTimeout'];

  constructor() {
    const defer = (socket: Socket, timeoutMs: number): void => this.#defer(socket, timeoutMs);
    this.#setTimeout = function (this: Socket, timeoutMs, onTimeout) {
      defer(this, timeoutMs);
      return onTimeout === undefined ? this : this.once('timeout', onTimeout);
    };
  }

  /** Defers every later call of the socket's `setTimeout`. */
  watch(socket: Socket): void {
    socket.setTimeout = this.#setTimeout;
  }

  #defer(socket: Socket, timeoutMs: number): void {
    if (this.#wanted.size === 0) setTimeout(() => this.#sweep(), DEFER_MS).unref();
    if (socket.timeout) Socket.prototype.setTimeout.call(socket, 0);
    this.#wanted.set(socket, timeoutMs);
  }

  #sweep(): void {
    for (const [socket, timeoutMs] of this.#wanted) Socket.prototype.setTimeout.call(socket, timeoutMs);
    this.#wanted.clear();
  }
}

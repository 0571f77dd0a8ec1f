import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

const HOST = '127.0.0.1';

/** `up` is towards the target. */
type Direction = 'up' | 'down';

/** A TCP proxy to a port of this machine that delays both directions, and can be cut or held. */
export class DelayedLink {
  readonly #server = createServer({ noDelay: true }, (socket) => this.#accept(socket));
  /** With the direction of the data that each receives. */
  readonly #sockets = new Map<Socket, Direction>();
  readonly #target: number;
  readonly #delayMs: number;
  #isCut = false;
  #held: Direction | null = null;

  private constructor(target: number, delayMs: number) {
    this.#target = target;
    this.#delayMs = delayMs;
  }

  static async open(target: number, rttMs: number): Promise<DelayedLink> {
    const link = new DelayedLink(target, rttMs / 2);
    await once(link.#server.listen(0, HOST), 'listening');
    return link;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  get multiaddr(): string {
    return `/ip4/${HOST}/tcp/${this.port}`;
  }

  /** Drops every connection with the data in flight, and each new one. */
  cut(): void {
    this.#isCut = true;
    for (const socket of this.#sockets.keys()) socket.destroy();
  }

  /** Keeps back the data of one direction, and loses none. */
  hold(direction: Direction): void {
    this.#held = direction;
    for (const [socket, own] of this.#sockets) if (own === direction) socket.pause();
  }

  restore(): void {
    this.#isCut = false;
    this.#held = null;
    for (const socket of this.#sockets.keys()) socket.resume();
  }

  close(): void {
    this.cut();
    this.#server.close();
  }

  #accept(near: Socket): void {
    if (this.#isCut) {
      near.destroy();
      return;
    }
    const far = connect({ host: HOST, port: this.#target, noDelay: true });
    this.#forward(near, far, 'up');
    this.#forward(far, near, 'down');
  }

  /** Timers of one duration fire in order. The stream windows of the two nodes limit what is in flight. */
  #forward(from: Socket, to: Socket, direction: Direction): void {
    this.#sockets.set(from, direction);
    from.on('data', (chunk) => setTimeout(() => to.writable && to.write(chunk), this.#delayMs));
    if (direction === this.#held) from.pause();
    from.on('error', () => undefined);
    from.once('close', () => {
      this.#sockets.delete(from);
      setTimeout(() => to.destroySoon(), this.#delayMs);
    });
  }
}

import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

const HOST = '127.0.0.1';

/** A TCP proxy to a port of this machine that delays both directions, and can be cut. */
export class DelayedLink {
  readonly #server = createServer({ noDelay: true }, (socket) => this.#accept(socket));
  readonly #sockets = new Set<Socket>();
  readonly #target: number;
  readonly #delayMs: number;
  #isCut = false;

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
    for (const socket of this.#sockets) socket.destroy();
  }

  restore(): void {
    this.#isCut = false;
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
    this.#forward(near, far);
    this.#forward(far, near);
  }

  /** Timers of one duration fire in order. The stream windows of the two nodes limit what is in flight. */
  #forward(from: Socket, to: Socket): void {
    this.#sockets.add(from);
    from.on('data', (chunk) => setTimeout(() => to.writable && to.write(chunk), this.#delayMs));
    from.on('error', () => undefined);
    from.once('close', () => {
      this.#sockets.delete(from);
      setTimeout(() => to.destroySoon(), this.#delayMs);
    });
  }
}

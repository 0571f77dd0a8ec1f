import { connect, type Socket } from 'node:net';

/** A different source address from the rest of the flood, because a node limits connections per host. */
const HOST = '127.0.0.2';
const RETRY_MS = 10_000;

/** Idle connections. Each is reopened shortly after it is closed. */
export class IdleConnections {
  readonly #sockets = new Set<Socket>();
  readonly #pending = new Set<NodeJS.Timeout>();
  /** How many were closed by the node. */
  closed = 0;

  /** @param ports the ports over which the connections are spread */
  constructor(count: number, ports: readonly number[]) {
    for (let i = 0; i < count; i++) this.#open(ports[i % ports.length]!);
  }

  end(): void {
    for (const timer of this.#pending) clearTimeout(timer);
    for (const socket of this.#sockets) socket.removeAllListeners('close').destroy();
  }

  #open(port: number): void {
    const socket = connect({ port, host: '127.0.0.1', localAddress: HOST });
    this.#sockets.add(socket);
    socket.on('error', () => undefined);
    socket.resume();
    socket.on('close', () => {
      this.closed++;
      this.#sockets.delete(socket);
      const timer = setTimeout(() => {
        this.#pending.delete(timer);
        this.#open(port);
      }, RETRY_MS);
      this.#pending.add(timer);
    });
  }
}

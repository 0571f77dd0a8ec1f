import { connect, type Socket } from 'node:net';

/** From another host than the other besiegers: a node takes only so much of one. */
const HOST = '127.0.0.2';
const REST_MS = 10_000;

/** Connections that say nothing; each that is closed is opened again a while later. */
export class IdleConnections {
  readonly #lines = new Set<Socket>();
  readonly #pending = new Set<NodeJS.Timeout>();
  /** How many were closed by the node. */
  closed = 0;

  /** @param ports which of them share the connections */
  constructor(count: number, ports: readonly number[]) {
    for (let i = 0; i < count; i++) this.#open(ports[i % ports.length]!);
  }

  end(): void {
    for (const timer of this.#pending) clearTimeout(timer);
    for (const line of this.#lines) line.removeAllListeners('close').destroy();
  }

  #open(port: number): void {
    const line = connect({ port, host: '127.0.0.1', localAddress: HOST });
    this.#lines.add(line);
    line.on('error', () => undefined);
    line.resume();
    line.on('close', () => {
      this.closed++;
      this.#lines.delete(line);
      const timer = setTimeout(() => {
        this.#pending.delete(timer);
        this.#open(port);
      }, REST_MS);
      this.#pending.add(timer);
    });
  }
}

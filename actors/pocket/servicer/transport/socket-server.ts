import type { IncomingMessage, Server } from 'node:http';
import type { Duplex } from 'node:stream';
import { WebSocketServer } from 'ws';
import { MAX_FRAME_BYTES, RELAYS_PATH, SUBPROTOCOL } from '#actors/pocket/relay/wire/frames.ts';
import { CHANNEL_OPTIONS } from '#runtime/io/http/frame-channel.ts';
import { isWebSocketHandshake, onUpgrade } from '#runtime/io/http/upgrades.ts';
import { readAnswerLimit } from './answer-limit.ts';
import { GatewayConnection } from './gateway-connection.ts';
import type { TransportOptions } from './options.ts';

/** Connections that have not sent a valid batch yet. Beyond this, upgrades are refused, and gateways use POST. */
const MAX_UNAUTHENTICATED = 256;

/** True for the only upgrade that a servicer accepts. */
export function isGatewayHandshake(request: IncomingMessage): boolean {
  return request.url === RELAYS_PATH && isWebSocketHandshake(request);
}

/** Accepts the WebSockets of gateways on /v1/relays. */
export class SocketServer {
  readonly #options: TransportOptions;
  readonly #connections = new Set<GatewayConnection>();
  readonly #unauthenticated = new Set<GatewayConnection>();
  readonly #server = new WebSocketServer({
    ...CHANNEL_OPTIONS,
    noServer: true,
    clientTracking: false,
    maxPayload: MAX_FRAME_BYTES,
    handleProtocols: () => SUBPROTOCOL,
  });
  #isDraining = false;

  /** @param server must upgrade only the requests that `isGatewayHandshake` selects */
  constructor(server: Server, options: TransportOptions) {
    this.#options = options;
    onUpgrade(server, (request, socket, head) => this.#upgrade(request, socket, head));
  }

  #upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const refusal = this.#findRefusal(request);
    if (refusal !== null) {
      socket.end(`HTTP/1.1 ${refusal}\r\nconnection: close\r\ncontent-length: 0\r\n\r\n`, () => socket.destroy());
      return;
    }
    this.#server.handleUpgrade(request, socket, head, (webSocket) => {
      const connection: GatewayConnection = new GatewayConnection(this.#options, {
        webSocket,
        socket,
        maxAnswerBytes: readAnswerLimit(request),
        onAuthenticated: () => this.#unauthenticated.delete(connection),
      });
      this.#connections.add(connection);
      this.#unauthenticated.add(connection);
      this.#options.metrics.connections.inc();
      void connection.closed.then(() => {
        this.#connections.delete(connection);
        this.#unauthenticated.delete(connection);
        this.#options.metrics.connections.dec();
      });
    });
  }

  /** Takes no more relays, and lets those in progress finish for up to `timeoutMs`. */
  async drain(timeoutMs: number): Promise<void> {
    this.#isDraining = true;
    const connections = [...this.#connections];
    const timer = setTimeout(() => {
      for (const connection of connections) connection.terminate();
    }, timeoutMs);
    for (const connection of connections) connection.goAway();
    await Promise.all(connections.map(({ closed }) => closed));
    clearTimeout(timer);
  }

  #findRefusal({ headers }: IncomingMessage): string | null {
    const offered = headers['sec-websocket-protocol']?.split(',') ?? [];
    if (!offered.some((name) => name.trim() === SUBPROTOCOL)) return '400 Bad Request';
    return this.#isDraining || this.#unauthenticated.size >= MAX_UNAUTHENTICATED ? '503 Service Unavailable' : null;
  }
}

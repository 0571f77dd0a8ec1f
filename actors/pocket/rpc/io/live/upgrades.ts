import { type IncomingMessage, type Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { FastifyInstance } from 'fastify';
import { type WebSocket, WebSocketServer } from 'ws';

/** Maximum size of a client message. Client messages are ignored. */
const MAX_MESSAGE_BYTES = 4_096;

/** Headers that offer another protocol. */
const OFFERS = new Set(['upgrade', 'http2-settings']);

export const SUBSCRIBE_PATH = '/v1/subscribe';

/** True for the only upgrade that the API accepts: a WebSocket handshake, without a body, on the subscription route. */
export function isWebSocketRequest({ method, url, headers }: IncomingMessage): boolean {
  const hasBody = headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0;
  const isRoute = method === 'GET' && url?.split('?', 1)[0] === SUBSCRIBE_PATH;
  return isRoute && !hasBody && /^websocket$/i.test(headers.upgrade ?? '');
}

/** WebSocket handshakes. They pass through the same hooks and validation as other requests until they are accepted. */
export class Upgrades {
  readonly #waiting = new WeakMap<IncomingMessage, Buffer>();
  readonly #server = new WebSocketServer({
    noServer: true,
    maxPayload: MAX_MESSAGE_BYTES,
    perMessageDeflate: false,
    // Pongs are sent by our own code, and only while the client reads.
    autoPong: false,
  });

  constructor(app: FastifyInstance) {
    app.server.on('upgrade', (request: IncomingMessage, socket: Socket, head: Buffer) => {
      if (!isWebSocketRequest(request)) return serveAnyway(app.server, request, socket, head);
      socket.on('error', () => socket.destroy());
      this.#waiting.set(request, head);
      const response = new ServerResponse(request);
      response.shouldKeepAlive = false;
      try {
        response.assignSocket(socket);
      } catch {
        // The handshake was pipelined behind a request whose response still owns the socket.
        return void socket.destroy();
      }
      // An ordinary HTTP response means that the handshake was refused.
      response.on('finish', () => socket.destroySoon());
      app.routing(request, response);
    });
  }

  wants(request: IncomingMessage): boolean {
    return this.#waiting.has(request);
  }

  /** Completes the handshake. The library rejects a malformed one itself, and the promise then stays pending. */
  accept(request: IncomingMessage): Promise<WebSocket> {
    const head = this.#waiting.get(request)!;
    return new Promise((resolve) => this.#server.handleUpgrade(request, request.socket, head, resolve));
  }
}

/**
 * Serves a request over HTTP/1.1 that offers another protocol, as Java's client does with HTTP/2. Only Node versions without
 * `shouldUpgradeCallback` (before 22.21 and 24.9) get here. They stop parsing after the headers, so the request is put back on
 * the socket without the offer.
 */
function serveAnyway(server: Server, request: IncomingMessage, socket: Socket, head: Buffer): void {
  const { method, url, httpVersion, rawHeaders } = request;
  const lines = [`${method} ${url} HTTP/${httpVersion}`];
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const name = rawHeaders[at]!;
    const isConnection = name.toLowerCase() === 'connection';
    const value = isConnection ? withoutOffers(rawHeaders[at + 1]!) : rawHeaders[at + 1]!;
    if (!OFFERS.has(name.toLowerCase()) && !(isConnection && value === '')) lines.push(`${name}: ${value}`);
  }
  socket.unshift(Buffer.concat([Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1'), head]));
  server.emit('connection', socket);
}

function withoutOffers(connection: string): string {
  const words = connection.split(',').map((word) => word.trim());
  return words.filter((word) => !OFFERS.has(word.toLowerCase())).join(', ');
}

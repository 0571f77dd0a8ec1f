import { type IncomingMessage, ServerResponse } from 'node:http';
import type { FastifyInstance } from 'fastify';
import { type WebSocket, WebSocketServer } from 'ws';
import { subscribeEvents } from '#api/routes/events.ts';
import { isWebSocketHandshake, onUpgrade } from '#runtime/io/http/upgrades.ts';

/** Maximum size of a client message. Client messages are ignored. */
const MAX_MESSAGE_BYTES = 4_096;

/** True for the only upgrade that the API accepts: a WebSocket handshake, without a body, on the subscription route. */
export function isWebSocketRequest(request: IncomingMessage): boolean {
  return request.url?.split('?', 1)[0] === subscribeEvents.path && isWebSocketHandshake(request);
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
    onUpgrade(app.server, (request, socket, head) => {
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

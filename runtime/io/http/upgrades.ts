import type { IncomingMessage, Server } from 'node:http';
import type { Socket } from 'node:net';

export function isWebSocketHandshake({ method, headers }: IncomingMessage): boolean {
  const hasBody = headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0;
  return method === 'GET' && !hasBody && /^websocket$/i.test(headers.upgrade ?? '');
}

/**
 * Passes the listener the requests that the server's `shouldUpgradeCallback` has accepted. The server answers all other
 * offers as ordinary requests (RFC 9110, section 7.8), such as the offer of HTTP/2 that Java's client makes.
 */
export function onUpgrade(
  server: Server,
  listener: (request: IncomingMessage, socket: Socket, head: Buffer) => void,
): void {
  server.on('upgrade', (request: IncomingMessage, socket: Socket, head: Buffer) => {
    socket.on('error', () => socket.destroy());
    listener(request, socket, head);
  });
}

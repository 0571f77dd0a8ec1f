import type { IncomingMessage, Server } from 'node:http';
import type { Socket } from 'node:net';

/** Headers that offer another protocol. */
const OFFERS = new Set(['upgrade', 'http2-settings']);

export function isWebSocketHandshake({ method, headers }: IncomingMessage): boolean {
  const hasBody = headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0;
  return method === 'GET' && !hasBody && /^websocket$/i.test(headers.upgrade ?? '');
}

/** Passes the wanted upgrade requests to the listener. All other offers are ignored (RFC 9110, section 7.8). */
export function onUpgrade(
  server: Server,
  isWanted: (request: IncomingMessage) => boolean,
  listener: (request: IncomingMessage, socket: Socket, head: Buffer) => void,
): void {
  server.on('upgrade', (request: IncomingMessage, socket: Socket, head: Buffer) => {
    if (!isWanted(request)) return serveAnyway(server, request, socket, head);
    socket.on('error', () => socket.destroy());
    listener(request, socket, head);
  });
}

/**
 * Serves a request over HTTP/1.1 that offers another protocol, as Java's client does with HTTP/2. Only Node versions
 * without `shouldUpgradeCallback` (before 22.21 and 24.9) get here. They stop parsing after the headers, so the request
 * is put back on the socket without the offer.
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

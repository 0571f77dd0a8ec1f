import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { WebSocket } from 'ws';
import type { Connection } from './subscriber.ts';

/** WebSocket close codes, by reason. Codes from 4000 are application-defined. */
const CLOSE_CODES: Readonly<Record<string, number>> = { SUBSCRIBER_TOO_SLOW: 4008, SERVER_STOPPING: 1001 };
const CLOSE_OTHER = 1011;

/** Pings are ignored above this many unsent bytes, or a client that never reads could fill the buffer with pongs. */
const MAX_WAITING_BYTES = 128 * 1024;

/** A comment line, which an EventSource ignores. */
const HEARTBEAT = Buffer.from(':\n\n');

/** Writes frames to the socket, as the library would encode them for each client. None is fragmented or compressed. */
export function createWebSocketConnection(client: WebSocket, socket: Socket): Connection {
  let isAlive = true;
  client.on('pong', () => {
    isAlive = true;
  });
  client.on('ping', (data) => {
    if (socket.writableLength < MAX_WAITING_BYTES) client.pong(data);
  });
  // The library limits the size of client messages, and they are ignored.
  client.on('error', () => socket.destroy());
  return {
    transport: 'ws',
    socket,
    write: (bytes) => void socket.write(bytes),
    beat() {
      const hasAnswered = isAlive;
      isAlive = false;
      client.ping();
      return hasAnswered;
    },
    close: (code) => client.close(CLOSE_CODES[code] ?? CLOSE_OTHER, code),
  };
}

/** @param response a response whose headers have been sent */
export function createEventStreamConnection(response: ServerResponse, socket: Socket): Connection {
  return {
    transport: 'sse',
    socket,
    write: (bytes) => void response.write(bytes),
    beat() {
      response.write(HEARTBEAT);
      return true;
    },
    close: () => void response.end(),
  };
}

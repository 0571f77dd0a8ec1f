import type { ServerResponse } from 'node:http';
import { finished, type Readable } from 'node:stream';

/** Tells nginx, if it is in front of this server, to forward each chunk at once. */
const NO_BUFFERING = ['x-accel-buffering', 'no'];

/**
 * Sends a body as it arrives. If the stream fails, the connection is closed without the final chunk, so the client
 * can tell that the body is incomplete. If the client leaves, the stream is destroyed.
 * @param stallMs a client that reads nothing for one to two times this long is disconnected
 */
export function sendStream(
  response: ServerResponse,
  { status, headers }: { status: number; headers: string[] },
  stream: Readable,
  stallMs: number,
): void {
  const { socket } = response.req;
  const abandon = (): void => {
    clearInterval(timer);
    stream.destroy();
  };
  let wasBehind = false;
  const timer = setInterval(() => {
    if (wasBehind) socket.destroy();
    wasBehind = response.writableNeedDrain || response.writableEnded || stream.destroyed;
  }, stallMs).unref();
  response.on('drain', () => {
    wasBehind = false;
  });
  if (socket.destroyed) abandon();
  response.once('close', abandon).on('error', () => response.destroy());
  stream.pipe(response.writeHead(status, [...headers, ...NO_BUFFERING]));
  finished(stream, (error) => {
    // The empty write completes after the data before it, which the client is still owed.
    if (error) response.write('', () => response.destroy());
  });
  response.flushHeaders();
}

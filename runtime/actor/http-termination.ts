import { subscribe } from 'node:diagnostics_channel';
import type { Server, Socket } from 'node:net';

const IS_AFFECTED = Number.parseInt(process.versions.node, 10) < 22;

/** Node.js sets `parser` on the sockets of an HTTP server. */
type Accepted = Socket & { readonly server: Server; readonly parser?: unknown };

/**
 * Lets this thread be terminated while it runs HTTP servers. Before Node.js 22, a thread that is terminated in a promise's
 * callback still passes the requests that have arrived to the native parser, which then aborts the whole process. A `data`
 * listener makes Node.js read a socket through JavaScript from then on, and that does not run in a terminated thread.
 */
export function allowTermination(): void {
  if (!IS_AFFECTED) return;
  const servers = new WeakSet<Server>();
  subscribe('net.server.socket', (message) => {
    const { socket } = message as { socket: Accepted };
    readThroughJavaScript(socket);
    // An HTTPS server parses another socket, which it has only after the handshake.
    if (!servers.has(socket.server)) servers.add(socket.server.on('secureConnection', readThroughJavaScript));
  });
}

/** Any other socket would begin to flow, and lose its data. */
function readThroughJavaScript(socket: Accepted): void {
  if (socket.parser) socket.on('data', ignore).off('data', ignore);
}

function ignore(): void {}

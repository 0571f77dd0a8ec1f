import type { Server } from 'node:http';

const IS_AFFECTED = Number.parseInt(process.versions.node, 10) < 22;

/**
 * Lets the thread of this server be terminated. Before Node.js 22, a thread that is terminated in a promise's callback
 * still passes the requests that have arrived to the native parser, which then aborts the whole process. A `data` listener
 * makes Node.js read a socket through JavaScript from then on, and that does not run in a terminated thread.
 */
export function allowTermination(server: Server): void {
  if (IS_AFFECTED) server.on('connection', (socket) => socket.on('data', ignore).off('data', ignore));
}

function ignore(): void {}

import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

/** For each connection, the responses that still wait behind another. */
const queues = new WeakMap<Socket, Set<ServerResponse>>();

/** Makes a pipelined response emit `close` if its connection ends before its turn. Node.js 20 would leave it open. */
export function closeWithConnection(response: ServerResponse): void {
  if (response.socket !== null) return;
  const { socket } = response.req;
  const queue = queues.get(socket) ?? watch(socket);
  const leave = (): void => void queue.delete(response);
  queue.add(response.once('socket', leave).once('close', leave));
}

function watch(socket: Socket): Set<ServerResponse> {
  const queue = new Set<ServerResponse>();
  queues.set(socket, queue);
  const closeQueued = (): void => {
    for (const response of queue) response.emit('close');
  };
  // Node.js 26 closes them itself, in a tick that it has queued before this one.
  socket.once('close', () => process.nextTick(closeQueued));
  return queue;
}

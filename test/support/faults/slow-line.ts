import { connect, createServer, type Socket } from 'node:net';
import { listenOnFreePort } from '#runtime/testing/free-port.ts';

/** Bytes are forwarded this often, which is smooth enough for timeouts of seconds. */
const TICK_MS = 20;

export interface SlowLine {
  readonly port: number;
  /** Bytes carried so far, in both directions. */
  readonly carried: () => number;
  stop(): Promise<void>;
}

/** A TCP proxy to a local port that limits the bandwidth in each direction. */
export async function slowLine(target: number, bytesPerSecond: number): Promise<SlowLine> {
  const sockets = new Set<Socket>();
  const timers = new Set<NodeJS.Timeout>();
  let carried = 0;
  const carry = (from: Socket, to: Socket): void => {
    let credit = 0;
    const timer = setInterval(() => {
      credit = Math.min(credit + (bytesPerSecond * TICK_MS) / 1_000, bytesPerSecond / 10);
      const bytes = Math.min(Math.floor(credit), from.readableLength);
      const piece = bytes > 0 ? (from.read(bytes) as Buffer | null) : null;
      if (piece === null) {
        // An empty read makes the stream fetch more from the socket.
        from.read(0);
        return;
      }
      credit -= piece.length;
      carried += piece.length;
      to.write(piece);
    }, TICK_MS);
    timers.add(timer);
    for (const socket of [from, to]) socket.once('close', () => clearInterval(timer));
  };
  const server = createServer((near) => {
    const far = connect(target, '127.0.0.1');
    for (const socket of [near, far]) {
      sockets.add(socket);
      socket.on('error', () => undefined);
      socket.once('close', () => {
        near.destroy();
        far.destroy();
        sockets.delete(socket);
      });
      socket.once('end', () => socket.end());
    }
    carry(near, far);
    carry(far, near);
  });
  const port = await listenOnFreePort(server);
  return {
    port,
    carried: () => carried,
    stop: async () => {
      for (const timer of timers) clearInterval(timer);
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

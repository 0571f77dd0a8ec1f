import { connect, createServer, type Socket } from 'node:net';

/** How often bytes move: a slow line seems steady to whoever waits for seconds. */
const TICK_MS = 20;

export interface SlowLine {
  readonly port: number;
  /** Bytes carried so far, in both directions. */
  readonly carried: () => number;
  stop(): Promise<void>;
}

/** A TCP proxy to a port of this machine that carries so many bytes a second in each direction, and no more. */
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
        // Without a read of nothing, no more is fetched from the system.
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
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    port: (server.address() as { port: number }).port,
    carried: () => carried,
    stop: async () => {
      for (const timer of timers) clearInterval(timer);
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

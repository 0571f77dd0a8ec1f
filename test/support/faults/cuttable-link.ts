import { connect, createServer, type Socket } from 'node:net';
import { listenOnFreePort } from '#runtime/testing/free-port.ts';

export interface CuttableLink {
  readonly port: number;
  /** Discards all bytes, and closes nothing, as a cut cable does. */
  cut(): void;
  /** Carries new connections again. Those that have lost bytes are reset. */
  mend(): void;
  stop(): void;
}

/** A TCP proxy to a local port. */
export async function cuttableLink(target: number): Promise<CuttableLink> {
  const sockets = new Set<Socket>();
  let isCut = false;
  const carry = (from: Socket, to: Socket): void => {
    sockets.add(from.setNoDelay());
    from.on('error', () => undefined);
    from.on('data', (chunk) => isCut || to.write(chunk));
    from.on('close', () => {
      sockets.delete(from);
      if (!isCut) to.destroy();
    });
  };
  const server = createServer((near) => {
    const far = connect(target, '127.0.0.1');
    carry(near, far);
    carry(far, near);
  });
  const reset = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  return {
    port: await listenOnFreePort(server),
    cut: () => {
      isCut = true;
    },
    mend: () => {
      reset();
      isCut = false;
    },
    stop: () => {
      reset();
      server.close();
    },
  };
}

import type { Message, MiniProtocol } from '../../core/mini-protocol.ts';
import type { Channel } from './channel.ts';
import type { Connection } from './connection.ts';

/** Runs a responder, and restarts it whenever the peer starts the mini-protocol again. */
export function serve<M extends Message>(
  connection: Connection,
  protocol: MiniProtocol<M>,
  handle: (channel: Channel<M>) => Promise<void>,
): void {
  const channel = connection.open(protocol, 'server');
  const repeat = async (): Promise<void> => {
    for (;;) {
      await channel.begun();
      await handle(channel);
    }
  };
  connection.run(repeat());
}

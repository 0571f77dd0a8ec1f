import type { KeepAliveMessage } from '../../core/protocols/keep-alive.ts';
import type { Channel } from '../mux/channel.ts';

/** The keep-alive responder. */
export async function serveKeepAlive(channel: Channel<KeepAliveMessage>): Promise<void> {
  for (;;) {
    const message = await channel.receive();
    if (message.type !== 'ping') return;
    await channel.send({ type: 'pong', cookie: message.cookie });
  }
}

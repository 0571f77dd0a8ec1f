import type { PeerAddress } from '#actors/byron/peering/address.ts';
import type { PeerSharingMessage } from '../../core/protocols/peer-sharing.ts';
import type { Channel } from '../mux/channel.ts';

/** The peer-sharing responder. */
export async function servePeers(
  channel: Channel<PeerSharingMessage>,
  known: (count: number) => readonly PeerAddress[],
): Promise<void> {
  for (;;) {
    const message = await channel.receive();
    if (message.type !== 'ask') return;
    await channel.send({ type: 'peers', peers: known(message.count) });
  }
}

import type { Connection } from '@libp2p/interface';
import type { Host } from '../libp2p-host.ts';

/**
 * Runs identify, and keeps the record that the peer sends now. libp2p would prefer a stored one with a higher sequence
 * number. That number is a time, so a peer whose clock was set back would keep its old addresses.
 */
export async function identifyPeer({ peerStore, services }: Host, connection: Connection): Promise<void> {
  if (await peerStore.has(connection.remotePeer)) {
    const { id, peerRecordEnvelope, ...rest } = await peerStore.get(connection.remotePeer);
    if (peerRecordEnvelope !== undefined) await peerStore.save(id, rest);
  }
  await services.identify.identify(connection);
}

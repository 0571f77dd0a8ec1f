import type { Libp2p } from '@libp2p/interface';

/**
 * Removes disconnected peers from libp2p's peer store, which otherwise grows with every peer ever seen or dialled. The
 * addresses that this node dials are in its own address book.
 */
export async function prunePeerStore(host: Libp2p): Promise<void> {
  for (const { id } of await host.peerStore.all()) {
    if (host.getConnections(id).length === 0) await host.peerStore.delete(id);
  }
}

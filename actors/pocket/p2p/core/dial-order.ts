import { sha256 } from '#wasm/hash/hash.ts';

/**
 * Sorts addresses along a ring of their hashes, starting after this node's own. Nodes that share a list and start
 * together then dial different peers at any moment, and of each pair one dials early and the other late, when it is
 * already connected.
 *
 * A fixed wait for one side would have the same effect, but would delay a node that returns after an outage.
 * @param own this node's address, without a peer id
 * @param addressOf returns an item's address, without a peer id
 */
export function inDialOrder<T>(own: string, items: readonly T[], addressOf: (item: T) => string): T[] {
  const start = positionOf(own);
  return items
    .map((item) => ({ item, distance: (positionOf(addressOf(item)) - start) >>> 0 }))
    .sort((a, b) => a.distance - b.distance)
    .map(({ item }) => item);
}

function positionOf(address: string): number {
  const { buffer, byteOffset } = sha256(new TextEncoder().encode(address));
  return new DataView(buffer, byteOffset).getUint32(0);
}

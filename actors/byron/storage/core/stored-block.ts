import { type Header, slotOfHeader } from '#actors/byron/chain/block.ts';
import { latin1 } from '#actors/byron/chain/hashes.ts';
import type { BlockLocation, VolatileBlock } from './block-tree.ts';

/** Derives a stored block's position from its header. @param slots slots per epoch */
export function toVolatileBlock(
  header: Header,
  hash: Uint8Array,
  slots: bigint,
  location: BlockLocation,
): VolatileBlock {
  return {
    hash: latin1(hash),
    previous: latin1(header.previous),
    slot: slotOfHeader(header, slots),
    number: header.number,
    isBoundary: header.isBoundary,
    headerSize: header.bytes.length,
    location,
  };
}

/** Decodes a hash from its map key form. */
export function hashOf(name: string): Uint8Array {
  return new Uint8Array(Buffer.from(name, 'latin1'));
}

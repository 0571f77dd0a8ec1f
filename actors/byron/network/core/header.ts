import { equalBytes } from '../../../../wasm/bytes.ts';
import { decodeHeader, type Header, headerHashInput, headerOf } from '../../chain/block.ts';
import { digest } from '../../chain/hashes.ts';
import type { Point, TaggedHeader } from '../../storage/protocol.ts';
import { readHeader } from './protocols/chain-sync.ts';

/** A block's position in its chain. */
export interface ChainPosition {
  readonly point: Point;
  readonly blockNumber: bigint;
}

/** A header from a peer. Storage validates it. */
export interface OfferedHeader extends TaggedHeader, ChainPosition {
  /** The block size that the peer announced. Some peers send 0. */
  readonly size: number;
}

/** @param content the chain-sync encoding @param k an epoch has 10k slots */
export function readOfferedHeader(content: Uint8Array, k: number): OfferedHeader {
  const offered = readHeader(content);
  return { ...offered, ...positionOf(decodeHeader(offered.kind, offered.header), k) };
}

export function positionOf({ isBoundary, bytes, epoch, slotInEpoch, number }: Header, k: number): ChainPosition {
  const slot = epoch * BigInt(10 * k) + BigInt(slotInEpoch);
  return { point: { slot, hash: digest(headerHashInput(isBoundary, bytes)) }, blockNumber: number };
}

/** True if the stored block, [kind, block], has this header. */
export function hasHeader(block: Uint8Array, { kind, header }: TaggedHeader): boolean {
  const { isBoundary, bytes } = headerOf(block);
  return isBoundary === (kind === 0) && equalBytes(bytes, header);
}

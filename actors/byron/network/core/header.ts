import { decodeHeader, type Header, hashOfHeader, headerOf, slotOfHeader } from '#actors/byron/chain/block.ts';
import type { Point, TaggedHeader } from '#actors/byron/storage/protocol.ts';
import { equalBytes } from '#wasm/bytes.ts';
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

export function positionOf(header: Header, k: number): ChainPosition {
  const point = { slot: slotOfHeader(header, BigInt(10 * k)), hash: hashOfHeader(header) };
  return { point, blockNumber: header.number };
}

/** True if the stored block, [kind, block], has this header. */
export function hasHeader(block: Uint8Array, { kind, header }: TaggedHeader): boolean {
  const { isBoundary, bytes } = headerOf(block);
  return isBoundary === (kind === 0) && equalBytes(bytes, header);
}

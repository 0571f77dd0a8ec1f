import type { CborReader } from '#actors/byron/chain/cbor-reader.ts';
import { blob, record, uint } from '#actors/byron/chain/cbor-writer.ts';
import { ORIGIN, type Point, type Tip } from '#actors/byron/storage/protocol.ts';
import { equalBytes, toHex } from '#wasm/bytes.ts';

export function isOrigin({ hash }: Point): boolean {
  return hash.length === 0;
}

/** A boundary block may share its slot with the next block, so only hashes are compared. */
export function isSamePoint(a: Point, b: Point): boolean {
  return equalBytes(a.hash, b.hash);
}

export function encodePoint(point: Point): Uint8Array {
  return isOrigin(point) ? record() : record(uint(point.slot), blob(point.hash));
}

export function readPoint(reader: CborReader): Point {
  const start = reader.at;
  const length = reader.array();
  if (length === 0) return ORIGIN;
  const point = length === 2 && { slot: reader.uint(), hash: reader.blob() };
  // A hash of another length matches no block. An empty one would be mistaken for the origin.
  if (!point || isOrigin(point)) throw reader.fault('a chain point', start);
  return point;
}

export function encodeTip({ point, blockNumber }: Tip): Uint8Array {
  return record(encodePoint(point), uint(blockNumber));
}

export function readTip(reader: CborReader): Tip {
  reader.record(2);
  return { point: readPoint(reader), blockNumber: reader.uint() };
}

/** Reads an array of definite or indefinite length: clients send either. */
export function readList<T>(reader: CborReader, read: () => T): T[] {
  if (reader.bytes[reader.at] === 0x9f) return reader.list(read);
  return Array.from({ length: reader.array() }, read);
}

/** A point as log fields. */
export function pointFields({ slot, hash }: Point): { slot: bigint; hash: string } {
  return { slot, hash: toHex(hash) };
}

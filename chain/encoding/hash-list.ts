import { HASH_BYTES } from './sizes.ts';

/**
 * Concatenated hashes. Actors exchange thousands at a time, and an array for each would cost more than processing them.
 */
export type HashList = Uint8Array;

export function joinHashes(hashes: readonly Uint8Array[]): HashList {
  const list = new Uint8Array(hashes.length * HASH_BYTES);
  for (let index = 0; index < hashes.length; index++) list.set(hashes[index]!, index * HASH_BYTES);
  return list;
}

/** A view into the list. */
export function hashAt(list: HashList, index: number): Uint8Array {
  return list.subarray(index * HASH_BYTES, (index + 1) * HASH_BYTES);
}

export function hexHashes(list: HashList): string[] {
  const all = Buffer.from(list.buffer, list.byteOffset, list.length);
  const texts: string[] = [];
  for (let at = 0; at < all.length; at += HASH_BYTES) texts.push(all.toString('hex', at, at + HASH_BYTES));
  return texts;
}

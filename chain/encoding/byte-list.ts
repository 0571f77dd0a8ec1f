import { type Slices, viewOf } from '#wasm/slices.ts';

/**
 * Byte strings in one buffer, each after its length as 4 big-endian bytes. Actors exchange transactions in this form,
 * and it is the format of gossip. Two lists, concatenated, are a list.
 */
export type ByteList = Uint8Array;

export const LENGTH_BYTES = 4;

export function joinByteList(items: readonly Uint8Array[]): ByteList {
  const list = new Uint8Array(listBytes(items));
  writeList(items, list, 0);
  return list;
}

/** Bytes of the encoded list. */
export function listBytes(items: readonly Uint8Array[]): number {
  return items.reduce((sum, item) => sum + LENGTH_BYTES + item.length, 0);
}

/** Writes the list into `target` at `offset` and returns the end offset. */
export function writeList(items: readonly Uint8Array[], target: Uint8Array, offset: number): number {
  const view = viewOf(target);
  let at = offset;
  for (const item of items) {
    view.setUint32(at, item.length);
    target.set(item, at + LENGTH_BYTES);
    at += LENGTH_BYTES + item.length;
  }
  return at;
}

/** The number of items. A list from another node is validated by p2p first. @throws RangeError if it is truncated */
export function countItems(list: ByteList): number {
  const view = viewOf(list);
  let count = 0;
  let at = 0;
  for (; at < list.length; count++) at += LENGTH_BYTES + view.getUint32(at);
  if (at > list.length) throw new RangeError('the last item of a byte list is truncated');
  return count;
}

/** @throws as countItems */
export function splitByteList(list: ByteList): Slices {
  const count = countItems(list);
  const view = viewOf(list);
  const starts = new Uint32Array(count);
  const ends = new Uint32Array(count);
  for (let index = 0, at = 0; index < count; index++) {
    starts[index] = at + LENGTH_BYTES;
    at += LENGTH_BYTES + view.getUint32(at);
    ends[index] = at;
  }
  return { bytes: list, starts, ends };
}

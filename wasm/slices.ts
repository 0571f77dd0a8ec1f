/** Byte strings that lie in one buffer, in ascending order. Thousands can be handled without an object for each. */
export interface Slices {
  readonly bytes: Uint8Array;
  readonly starts: Uint32Array;
  readonly ends: Uint32Array;
}

/** Slices that each leave out `gapBytes` bytes, such as the signature in a transaction. */
export interface GappedSlices extends Slices {
  /** The offset of each gap from the start of its slice. */
  readonly gaps: Uint32Array;
  readonly gapBytes: number;
}

/** Up to this length, a loop is faster than creating a view. */
const SHORT_COPY_BYTES = 40;

/** A view of one slice. */
export function sliceAt({ bytes, starts, ends }: Slices, index: number): Uint8Array {
  return bytes.subarray(starts[index], ends[index]);
}

/** A view of each slice. */
export function toArrays(slices: Slices): Uint8Array[] {
  return Array.from(slices.starts, (_, index) => sliceAt(slices, index));
}

/** The values at these indexes. */
export function pick(values: Uint32Array, indexes: readonly number[]): Uint32Array {
  const picked = new Uint32Array(indexes.length);
  for (let at = 0; at < indexes.length; at++) picked[at] = values[indexes[at]!]!;
  return picked;
}

/** The slices at these ascending indexes. */
export function pickSlices({ bytes, starts, ends }: Slices, indexes: readonly number[]): Slices {
  return { bytes, starts: pick(starts, indexes), ends: pick(ends, indexes) };
}

/** Copies `source[start..end)` to `target[at..]`. @returns the position after the copy */
export function copyBytes(source: Uint8Array, start: number, end: number, target: Uint8Array, at: number): number {
  const length = end - start;
  if (length > SHORT_COPY_BYTES) target.set(new Uint8Array(source.buffer, source.byteOffset + start, length), at);
  else for (let i = 0; i < length; i++) target[at + i] = source[start + i]!;
  return at + length;
}

/** Unlike a Buffer, the result shares no memory with other data, and its `slice` copies. */
export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) at = copyBytes(part, 0, part.length, whole, at);
  return whole;
}

/** For keeping bytes that do not change: the view itself if it has most of its buffer, and otherwise a copy. */
export function withoutSlack(bytes: Uint8Array): Uint8Array {
  return 4 * bytes.length >= 3 * bytes.buffer.byteLength ? bytes : new Uint8Array(bytes);
}

/** True if `a` from `aStart` and `b` from `bStart` have the same `length` bytes. */
export function equalRanges(a: Uint8Array, aStart: number, b: Uint8Array, bStart: number, length: number): boolean {
  for (let i = 0; i < length; i++) if (a[aStart + i] !== b[bStart + i]) return false;
  return true;
}

/** Copies a multiple of 4 bytes. For hashes and addresses, it takes half the time of `copyBytes`. */
export function copyWords(source: DataView, from: number, target: DataView, to: number, bytes: number): void {
  for (let at = 0; at < bytes; at += 4) target.setInt32(to + at, source.getInt32(from + at, true), true);
}

/** Like `equalRanges`, a word at a time. `length` is at least 4. */
export function equalWords(a: DataView, aStart: number, b: DataView, bStart: number, length: number): boolean {
  const last = length - 4;
  for (let at = 0; at < last; at += 4)
    if (a.getInt32(aStart + at, true) !== b.getInt32(bStart + at, true)) return false;
  return a.getInt32(aStart + last, true) === b.getInt32(bStart + last, true);
}

export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** Byte strings that lie in one buffer, in ascending order. Thousands can be handled without an object for each. */
export interface Slices {
  readonly bytes: Uint8Array;
  readonly starts: Uint32Array;
  readonly ends: Uint32Array;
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

/** True if `a` from `aStart` and `b` from `bStart` have the same `length` bytes. */
export function equalRanges(a: Uint8Array, aStart: number, b: Uint8Array, bStart: number, length: number): boolean {
  for (let i = 0; i < length; i++) if (a[aStart + i] !== b[bStart + i]) return false;
  return true;
}

export function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** Joined buffers are mostly small and short-lived. A slice of a slab costs a tenth of a separate allocation. */
const SLAB_BYTES = 65_536;
const LONG_BYTES = 4_096;

let slab = new Uint8Array();
let used = 0;

/** Encodes a CBOR header in its shortest form. Major types: 0 integer, 2 bytes, 3 text, 4 array, 5 map, 6 tag. */
export function head(major: number, argument: number | bigint): Uint8Array {
  const kind = major << 5;
  if (argument < 24) return Uint8Array.of(kind | Number(argument));
  if (argument < 256) return Uint8Array.of(kind | 24, Number(argument));
  if (argument < 0x1_0000_0000) {
    const value = Number(argument);
    if (value < 0x1_0000) return Uint8Array.of(kind | 25, value >> 8, value & 0xff);
    return Uint8Array.of(kind | 26, value >>> 24, (value >> 16) & 0xff, (value >> 8) & 0xff, value & 0xff);
  }
  const bytes = new Uint8Array(9);
  bytes[0] = kind | 27;
  new DataView(bytes.buffer).setBigUint64(1, BigInt(argument));
  return bytes;
}

export function uint(value: number | bigint): Uint8Array {
  return head(0, value);
}

export function blob(bytes: Uint8Array): Uint8Array {
  return join(head(2, bytes.length), bytes);
}

export function text(value: string): Uint8Array {
  const bytes = new TextEncoder().encode(value);
  return join(head(3, bytes.length), bytes);
}

export function flag(value: boolean): Uint8Array {
  return Uint8Array.of(value ? 0xf5 : 0xf4);
}

/** An array of definite length. */
export function record(...elements: readonly Uint8Array[]): Uint8Array {
  return join(head(4, elements.length), ...elements);
}

/** An array of indefinite length. */
export function list(...elements: readonly Uint8Array[]): Uint8Array {
  return join(Uint8Array.of(0x9f), ...elements, Uint8Array.of(0xff));
}

/** Bytes that hold CBOR: tag 24. */
export function embedded(inner: Uint8Array): Uint8Array {
  return join(head(6, 24), blob(inner));
}

export function join(...parts: readonly Uint8Array[]): Uint8Array {
  let length = 0;
  for (const part of parts) length += part.length;
  const joined = allocate(length);
  let at = 0;
  for (const part of parts) {
    joined.set(part, at);
    at += part.length;
  }
  return joined;
}

function allocate(length: number): Uint8Array {
  if (length > LONG_BYTES) return new Uint8Array(length);
  if (used + length > slab.length) {
    slab = new Uint8Array(SLAB_BYTES);
    used = 0;
  }
  const start = used;
  used += length;
  return slab.subarray(start, used);
}

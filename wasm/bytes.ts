/** V8 keeps arrays up to this length on the heap, until native code asks for their memory. */
const SHORT_BYTES = 64;

/** True if both hold the same bytes. Native where they are long: what is compared may be a whole block. */
export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  return (a.length > SHORT_BYTES ? Buffer.compare(a, b) : compareBytes(a, b)) === 0;
}

/**
 * Hashes and addresses, of which there are dozens a transaction, are turned into hex here: an object each would cost more than the
 * text. The mark lets bundles for browsers, which have no Buffer, leave it out where nobody needs it.
 */
const short = /* @__PURE__ */ Buffer.alloc(SHORT_BYTES);

/** Lower-case, no prefix. Native: certificates are looked up by their bytes, and have a kilobyte. */
export function toHex(bytes: Uint8Array): string {
  if (bytes.length > short.length) {
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('hex');
  }
  short.set(bytes);
  return short.toString('hex', 0, bytes.length);
}

/** Byte by byte, the shorter first where one begins the other: the order of the lower-case hex texts. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    const difference = a[i]! - b[i]!;
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

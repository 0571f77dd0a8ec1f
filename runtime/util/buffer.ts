/** A view of the same memory. */
export function toBuffer(bytes: Uint8Array): Buffer {
  return bytes instanceof Buffer ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** One character per byte, so that the text converts back to the same bytes. JSON in UTF-8 stays valid JSON. */
export function toByteText(bytes: Uint8Array): string {
  return toBuffer(bytes).toString('latin1');
}

const SHORT_bytes = 1_024;
const SHARED_bytes = 16_384;
let shared = new ArrayBuffer(SHARED_bytes);
let taken_bytes = 0;

/**
 * Allocates bytes for a message. Short messages share a buffer, which lives as long as any of them, because a separate
 * ArrayBuffer costs three times as much as writing a typical message.
 */
export function sharedBytes(length: number): Uint8Array {
  if (length > SHORT_bytes) return new Uint8Array(length);
  if (taken_bytes + length > SHARED_bytes) {
    shared = new ArrayBuffer(SHARED_bytes);
    taken_bytes = 0;
  }
  taken_bytes += length;
  return new Uint8Array(shared, taken_bytes - length, length);
}

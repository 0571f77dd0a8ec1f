const SHORT_BYTES = 1_024;
const SHARED_BYTES = 16_384;
let shared = new ArrayBuffer(SHARED_BYTES);
let takenBytes = 0;

/**
 * Allocates bytes for a message. Short messages share a buffer, which lives as long as any of them, because a separate
 * ArrayBuffer costs three times as much as writing a typical message.
 */
export function sharedBytes(length: number): Uint8Array {
  if (length > SHORT_BYTES) return new Uint8Array(length);
  if (takenBytes + length > SHARED_BYTES) {
    shared = new ArrayBuffer(SHARED_BYTES);
    takenBytes = 0;
  }
  takenBytes += length;
  return new Uint8Array(shared, takenBytes - length, length);
}

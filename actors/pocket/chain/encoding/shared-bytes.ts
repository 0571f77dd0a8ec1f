const SHORT_bytes = 1_024;
const SHARED_bytes = 16_384;
let shared = new ArrayBuffer(SHARED_bytes);
let taken_bytes = 0;

/**
 * Room for a message. Short ones share their memory, which lives as long as the last of them: an ArrayBuffer for each costs three times
 * as much as to write most of them.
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

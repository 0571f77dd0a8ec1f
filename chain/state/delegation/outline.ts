import { ADDRESS_BYTES } from '../../encoding/address.ts';
import { toHex } from '../../encoding/hex.ts';

/** Reads hex addresses from a delegator that this node has encoded or validated. It skips the entries, of which there can be 112. */

/** A delegator and each of its positions begin with a tag, a length and an address. */
const ADDRESS_AT = 2;
const POSITION_TAG = 0x12;

export function addressOfDelegator(encoded: Uint8Array): string {
  return addressAt(encoded, 0);
}

/** The validator of each position. */
export function validatorsOfDelegator(encoded: Uint8Array): string[] {
  return locatePositions(encoded).map((start) => addressAt(encoded, start));
}

/** The offset of each position. */
export function locatePositions(encoded: Uint8Array): number[] {
  const starts: number[] = [];
  for (let at = ADDRESS_AT + ADDRESS_BYTES; encoded[at++] === POSITION_TAG;) {
    // A position is far shorter than 16 kB, so its length has one or two bytes.
    const low = encoded[at++]!;
    const length = low < 0x80 ? low : (low & 0x7f) | (encoded[at++]! << 7);
    starts.push(at);
    at += length;
  }
  return starts;
}

function addressAt(encoded: Uint8Array, start: number): string {
  return toHex(encoded.subarray(start + ADDRESS_AT, start + ADDRESS_AT + ADDRESS_BYTES));
}

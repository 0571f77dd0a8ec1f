import { copyBytes, viewOf } from '../slices.ts';

/** A signature to check. */
export interface SignedMessage {
  readonly publicKey: Uint8Array;
  readonly message: Uint8Array;
  readonly signature: Uint8Array;
}

export const PUBLIC_KEY_BYTES = 32;
export const SIGNATURE_BYTES = 64;

/**
 * Packed signatures follow each other in one buffer. Each has the key, the signature, the length of the message (u32,
 * big-endian) and the message. These are the offsets within one.
 */
const PACKED_LENGTH_AT = PUBLIC_KEY_BYTES + SIGNATURE_BYTES;
export const PACKED_MESSAGE_AT = PACKED_LENGTH_AT + 4;

/** Packs signatures from parts of other buffers. Call `addSigner` and then `addMessage` for each. */
export class PackedSignatureWriter {
  readonly packed: Uint8Array;
  readonly #view: DataView;
  #at = 0;

  /** @param messageBytes of all messages together */
  constructor(count: number, messageBytes: number) {
    this.packed = new Uint8Array(count * PACKED_MESSAGE_AT + messageBytes);
    this.#view = viewOf(this.packed);
  }

  addSigner(keys: Uint8Array, keyAt: number, signatures: Uint8Array, signatureAt: number): void {
    this.#at = copyBytes(keys, keyAt, keyAt + PUBLIC_KEY_BYTES, this.packed, this.#at);
    this.#at = copyBytes(signatures, signatureAt, signatureAt + SIGNATURE_BYTES, this.packed, this.#at);
  }

  addMessage(bytes: Uint8Array, start: number, end: number): void {
    this.#view.setUint32(this.#at, end - start);
    this.#at = copyBytes(bytes, start, end, this.packed, this.#at + PACKED_MESSAGE_AT - PACKED_LENGTH_AT);
  }
}

/** The start of each packed signature, and then the end of the last. */
export function packedOffsets(packed: Uint8Array): number[] {
  const view = viewOf(packed);
  const offsets = [0];
  for (let at = 0; at < packed.length; offsets.push(at))
    at += PACKED_MESSAGE_AT + view.getUint32(at + PACKED_LENGTH_AT);
  return offsets;
}

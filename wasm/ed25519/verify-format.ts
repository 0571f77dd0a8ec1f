/** A signature to check. */
export interface SignedMessage {
  readonly publicKey: Uint8Array;
  readonly message: Uint8Array;
  readonly signature: Uint8Array;
}

export const PUBLIC_KEY_BYTES = 32;
export const SIGNATURE_BYTES = 64;
const LENGTH_BYTES = 4;
const HEAD_BYTES = PUBLIC_KEY_BYTES + SIGNATURE_BYTES + LENGTH_BYTES;

/** The packed size of a signature. */
export function packedBytes(item: SignedMessage): number {
  return HEAD_BYTES + item.message.length;
}

/**
 * Packs signatures into one buffer that can be transferred to another thread without a copy. Each has the key, the
 * signature, the message length (u32) and the message. Cloning the objects would add more than 10% to verification.
 */
export function packSignatures(items: readonly SignedMessage[]): Uint8Array<ArrayBuffer> {
  const packed = new Uint8Array(items.reduce((bytes, item) => bytes + packedBytes(item), 0));
  const view = new DataView(packed.buffer);
  let at = 0;
  for (const { publicKey, message, signature } of items) {
    packed.set(publicKey, at);
    packed.set(signature, at + PUBLIC_KEY_BYTES);
    view.setUint32(at + PUBLIC_KEY_BYTES + SIGNATURE_BYTES, message.length);
    packed.set(message, at + HEAD_BYTES);
    at += HEAD_BYTES + message.length;
  }
  return packed;
}

export function unpackSignatures(packed: Uint8Array): SignedMessage[] {
  const view = new DataView(packed.buffer, packed.byteOffset, packed.byteLength);
  const items: SignedMessage[] = [];
  for (let at = 0; at < packed.length; ) {
    const signatureAt = at + PUBLIC_KEY_BYTES;
    const messageAt = at + HEAD_BYTES;
    const end = messageAt + view.getUint32(messageAt - LENGTH_BYTES);
    items.push({
      publicKey: packed.subarray(at, signatureAt),
      signature: packed.subarray(signatureAt, messageAt - LENGTH_BYTES),
      message: packed.subarray(messageAt, end),
    });
    at = end;
  }
  return items;
}

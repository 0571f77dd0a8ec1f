import { randomBytes } from 'node:crypto';
import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { type ByteList, joinByteList } from '#chain/encoding/byte-list.ts';
import { PUBLIC_KEY_BYTES, SIGNATURE_BYTES } from '#chain/encoding/sizes.ts';
import { encodeTransaction } from '#chain/transactions/transaction.ts';
import { concatBytes, equalRanges } from '#wasm/slices.ts';

const PLACEHOLDER = '#'.repeat(16);
/** No chain reaches this height, and it still fits in a plain transfer. */
const UNREACHABLE_HEIGHT = 2n ** 48n;

/**
 * Makes a batch unique, so that gossipsub, which identifies it by its hash, does not drop it as seen. The nonce is a
 * first entry in the form of an unsigned transfer.
 */
export class BatchNonce {
  readonly #template: Buffer;
  readonly #nonceAt: number;

  constructor(networkId: string) {
    const nobody = new Uint8Array(ADDRESS_BYTES);
    const transfer = encodeTransaction({
      message: { type: 'utility.MessageSend', from: nobody, to: nobody, amount: 1n },
      nonce: PLACEHOLDER,
      networkId,
      validUntilHeight: UNREACHABLE_HEIGHT,
      publicKey: new Uint8Array(PUBLIC_KEY_BYTES),
      signature: new Uint8Array(SIGNATURE_BYTES),
    });
    this.#template = Buffer.from(joinByteList([transfer]));
    this.#nonceAt = this.#template.indexOf(PLACEHOLDER);
  }

  /** A copy of the batch with a new nonce. */
  addTo(batch: ByteList): ByteList {
    const entry = Buffer.from(this.#template);
    entry.write(randomBytes(PLACEHOLDER.length / 2).toString('hex'), this.#nonceAt);
    return concatBytes([entry, batch]);
  }

  /** The transactions of a batch, with or without a nonce. */
  removeFrom(batch: ByteList): ByteList {
    const hasNonce = batch.length >= this.#template.length && equalRanges(batch, 0, this.#template, 0, this.#nonceAt);
    return hasNonce ? batch.subarray(this.#template.length) : batch;
  }
}

import { hash } from 'node:crypto';
import { PUBLIC_KEY_BYTES, SIGNATURE_BYTES } from '#chain/encoding/sizes.ts';
import { encodeTransaction, signedPart, type UnsignedTransaction } from '#chain/transactions/transaction.ts';
import type { SignedTransaction } from './plan.ts';

export const NONCE_CHARACTERS = 19;
const ADDRESS_BYTES = 20;

export type Binding = Pick<UnsignedTransaction, 'networkId' | 'validUntilHeight' | 'maxFee'>;

/** An encoded transfer of 1 uPOKT, which is overwritten for each new one. Encoding would cost as much as signing. */
export class TransferTemplate {
  readonly #bytes: Buffer;
  /** Up to the end of the nonce, they equal `#bytes`. */
  readonly #signed: Buffer;
  readonly #at: Readonly<Record<'from' | 'to' | 'nonce' | 'publicKey' | 'signature', number>>;

  constructor(binding: Binding) {
    const [from, to] = [Buffer.alloc(ADDRESS_BYTES, 'F'), Buffer.alloc(ADDRESS_BYTES, 'T')];
    const [publicKey, signature] = [Buffer.alloc(PUBLIC_KEY_BYTES, 'K'), Buffer.alloc(SIGNATURE_BYTES, 'S')];
    const nonce = 'N'.repeat(NONCE_CHARACTERS);
    const message = { type: 'utility.MessageSend', from, to, amount: 1n } as const;
    const bytes = Buffer.from(encodeTransaction({ message, nonce, ...binding, publicKey, signature }));
    this.#bytes = bytes;
    this.#signed = Buffer.from(signedPart(bytes));
    this.#at = {
      from: bytes.indexOf(from),
      to: bytes.indexOf(to),
      nonce: bytes.indexOf(nonce),
      publicKey: bytes.indexOf(publicKey),
      signature: bytes.indexOf(signature),
    };
  }

  get signedLength(): number {
    return this.#signed.length;
  }

  /** Returns the bytes to sign, which the next call overwrites. @param nonce has NONCE_CHARACTERS */
  fill(from: Uint8Array, to: Uint8Array, nonce: string): Buffer {
    this.#signed.set(from, this.#at.from);
    this.#signed.set(to, this.#at.to);
    this.#signed.write(nonce, this.#at.nonce, 'latin1');
    return this.#signed;
  }

  /** Completes the transfer of the last `fill`. */
  seal(publicKey: Uint8Array, signature: Uint8Array): SignedTransaction {
    this.#signed.copy(this.#bytes, 0, 0, this.#at.nonce + NONCE_CHARACTERS);
    this.#bytes.set(publicKey, this.#at.publicKey);
    this.#bytes.set(signature, this.#at.signature);
    return toSigned(this.#bytes);
  }
}

export function toSigned(bytes: Buffer): SignedTransaction {
  return { hash: hash('sha3-256', bytes), bytes: bytes.toString('hex') };
}

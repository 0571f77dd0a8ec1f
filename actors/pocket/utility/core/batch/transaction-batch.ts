import { PackedSignatureWriter } from '../../../../../wasm/ed25519/verify-format.ts';
import { hashSlices } from '../../../../../wasm/hash/hash-slices.ts';
import { copyBytes, equalRanges, type Slices, sliceAt } from '../../../../../wasm/slices.ts';
import { ADDRESS_BYTES } from '../../../chain/encoding/address.ts';
import { type HashList, hashAt } from '../../../chain/encoding/hash-list.ts';
import { HASH_BYTES, PUBLIC_KEY_BYTES } from '../../../chain/encoding/sizes.ts';
import { recipientOf } from '../../../chain/transactions/message-codecs.ts';
import { PARTIES_BYTES } from '../../../chain/transactions/receipts.ts';
import { signedPart } from '../../../chain/transactions/transaction.ts';
import { type PreparedTransaction, prepareTransaction } from '../prepared-transaction.ts';
import { FROM_AT, KEY_AT, PlainTransferReader, SIGNATURE_AT, SIGNATURE_FIELD_BYTES, TO_AT } from './plain-transfer.ts';

/**
 * Transactions as columns. A plain transfer has no object: the constructor reads its fields from its bytes. Any other
 * transaction is listed in `others`, and its columns are filled when it is decoded.
 */
export class TransactionBatch {
  readonly transactions: Slices;
  readonly count: number;
  /** The indexes of the transactions that are not plain transfers, ascending. */
  readonly others: number[] = [];
  /** The payer's address, then the recipient's, as in PackedReceipts. */
  readonly parties: Uint8Array;
  /** 0 for a transaction that never expires. Exact for every height that a chain can reach. */
  readonly lastHeights: Float64Array;
  /** The creator sets these two before anything is decoded: the SHA3-256 of `transactions` and of `signedParts()`. */
  hashes: HashList = new Uint8Array();
  replayKeys: HashList = new Uint8Array();
  readonly #amounts: Float64Array;
  /** As in PlainTransferReader. */
  readonly #maxFees: Float64Array;
  /** The positions of the signature fields of plain transfers. 0 for other transactions. */
  readonly #signatureFields: Uint32Array;
  readonly #decoded = new Map<number, PreparedTransaction>();
  #signedParts: Slices | null = null;

  constructor(transactions: Slices, networkId: string) {
    const count = transactions.starts.length;
    this.transactions = transactions;
    this.count = count;
    this.parties = new Uint8Array(count * PARTIES_BYTES);
    this.lastHeights = new Float64Array(count);
    this.#amounts = new Float64Array(count);
    this.#maxFees = new Float64Array(count);
    this.#signatureFields = new Uint32Array(count);
    this.#checkKeys(this.#readTransfers(new PlainTransferReader(networkId)));
  }

  /** True for a plain transfer whose public key belongs to its sender. */
  isPlain(index: number): boolean {
    return this.#signatureFields[index] !== 0;
  }

  /** The amount of a plain transfer. */
  amountOf(index: number): bigint {
    return BigInt(this.#amounts[index]!);
  }

  /** True for a plain transfer with a memo or a maximum fee. */
  hasOptionalFields(index: number): boolean {
    return this.#maxFees[index] !== 0;
  }

  /** True only if a plain transfer allows this fee. Otherwise `maxFeeError` decides. */
  allowsFee(index: number, fee: bigint): boolean {
    return !this.hasOptionalFields(index) || Number(fee) <= this.#maxFees[index]!;
  }

  lengthOf(index: number): number {
    return this.transactions.ends[index]! - this.transactions.starts[index]!;
  }

  /** The transaction as an object. Its bytes are copied, so it does not retain the batch. @throws TX_* */
  decode(index: number): PreparedTransaction {
    const known = this.#decoded.get(index);
    if (known !== undefined) return known;
    const bytes = new Uint8Array(sliceAt(this.transactions, index));
    const prepared = prepareTransaction(bytes, new Uint8Array(hashAt(this.hashes, index)));
    this.adopt(index, prepared);
    return prepared;
  }

  /** Uses an earlier decoding of the same bytes, with the verification results that it has cached. */
  adopt(index: number, prepared: PreparedTransaction): void {
    const { message, validUntilHeight } = prepared.transaction;
    this.#decoded.set(index, prepared);
    this.replayKeys.set(prepared.replayKey, index * HASH_BYTES);
    if (prepared.payer !== null) this.parties.set(prepared.payer, index * PARTIES_BYTES);
    this.parties.set(recipientOf(message), index * PARTIES_BYTES + ADDRESS_BYTES);
    this.lastHeights[index] = Number(validUntilHeight);
  }

  /** The decoded form of a transaction that is not a plain transfer, or null for a plain one. @throws TX_* */
  other(index: number): PreparedTransaction | null {
    return this.isPlain(index) ? null : this.decode(index);
  }

  /** All that are not plain transfers. @throws TX_* */
  decodeOthers(): PreparedTransaction[] {
    return this.others.map((index) => this.decode(index));
  }

  /** The concatenated addresses of the payers. Evidence has zeros. */
  payers(): Uint8Array {
    return this.#addressesAt(0);
  }

  /** The concatenated addresses of the recipients. A message without one has zeros. */
  recipients(): Uint8Array {
    return this.#addressesAt(ADDRESS_BYTES);
  }

  /** What the senders of plain transfers signed. The slices of other transactions are empty. */
  signedParts(): Slices {
    this.#signedParts ??= this.#cutSignedParts();
    return this.#signedParts;
  }

  /** The signatures of these transactions, in the form that the verifier takes. None of them may be evidence. */
  packSignatures(indexes: readonly number[]): Uint8Array {
    const { bytes } = this.transactions;
    const signed = this.signedParts();
    let messageBytes = 0;
    for (const index of indexes) messageBytes += this.lengthOf(index) - SIGNATURE_FIELD_BYTES;
    const writer = new PackedSignatureWriter(indexes.length, messageBytes);
    for (const index of indexes) {
      const field = this.#signatureFields[index]!;
      if (field !== 0) {
        writer.addSigner(bytes, field + KEY_AT, bytes, field + SIGNATURE_AT);
        writer.addMessage(signed.bytes, signed.starts[index]!, signed.ends[index]!);
      } else {
        const { transaction, bytes: own } = this.decode(index);
        const message = signedPart(own);
        writer.addSigner(transaction.publicKey, 0, transaction.signature, 0);
        writer.addMessage(message, 0, message.length);
      }
    }
    return writer.packed;
  }

  #addressesAt(offset: number): Uint8Array {
    const addresses = new Uint8Array(this.count * ADDRESS_BYTES);
    for (let start = offset, at = 0; start < this.parties.length; start += PARTIES_BYTES) {
      at = copyBytes(this.parties, start, start + ADDRESS_BYTES, addresses, at);
    }
    return addresses;
  }

  /** Returns the public keys, with an empty slice where there is no plain transfer. */
  #readTransfers(reader: PlainTransferReader): Slices {
    const { bytes, starts, ends } = this.transactions;
    const keys = { bytes, starts: new Uint32Array(this.count), ends: new Uint32Array(this.count) };
    for (let index = 0; index < this.count; index++) {
      const start = starts[index]!;
      if (!reader.read(bytes, start, ends[index]!)) continue;
      this.#amounts[index] = reader.amount;
      this.#maxFees[index] = reader.maxFee;
      this.lastHeights[index] = reader.lastHeight;
      this.#signatureFields[index] = reader.signatureField;
      keys.starts[index] = reader.signatureField + KEY_AT;
      keys.ends[index] = reader.signatureField + KEY_AT + PUBLIC_KEY_BYTES;
      const at = copyBytes(
        bytes,
        start + FROM_AT,
        start + FROM_AT + ADDRESS_BYTES,
        this.parties,
        index * PARTIES_BYTES,
      );
      copyBytes(bytes, start + TO_AT, start + TO_AT + ADDRESS_BYTES, this.parties, at);
    }
    return keys;
  }

  #checkKeys(keys: Slices): void {
    const digests = hashSlices('sha256', keys);
    for (let index = 0; index < this.count; index++) {
      const isOwnKey = equalRanges(digests, index * HASH_BYTES, this.parties, index * PARTIES_BYTES, ADDRESS_BYTES);
      if (!isOwnKey) this.#signatureFields[index] = 0;
      if (!this.isPlain(index)) this.others.push(index);
    }
  }

  #cutSignedParts(): Slices {
    const { bytes, starts, ends } = this.transactions;
    let length = 0;
    for (let index = 0; index < this.count; index++) {
      if (this.isPlain(index)) length += this.lengthOf(index) - SIGNATURE_FIELD_BYTES;
    }
    const parts = {
      bytes: new Uint8Array(length),
      starts: new Uint32Array(this.count),
      ends: new Uint32Array(this.count),
    };
    for (let index = 0, at = 0; index < this.count; index++) {
      const field = this.#signatureFields[index]!;
      parts.starts[index] = at;
      if (field !== 0) {
        at = copyBytes(bytes, starts[index]!, field, parts.bytes, at);
        at = copyBytes(bytes, field + SIGNATURE_FIELD_BYTES, ends[index]!, parts.bytes, at);
      }
      parts.ends[index] = at;
    }
    return parts;
  }
}

import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { type HashList, hashAt } from '#chain/encoding/hash-list.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import { recipientOf } from '#chain/transactions/message-codecs.ts';
import { messageCount } from '#chain/transactions/message-kinds.ts';
import { KEY_AT, SIGNATURE_AT, SIGNATURE_FIELD_BYTES } from '#chain/transactions/plain-transfer.ts';
import { PARTIES_BYTES } from '#chain/transactions/receipts.ts';
import { signatureFieldOf } from '#chain/transactions/transaction.ts';
import type { SignedSlices } from '#wasm/ed25519/verify-format.ts';
import { hashSlices } from '#wasm/hash/hash-slices.ts';
import { copyWords, pick, pickSlices, type Slices, sliceAt, viewOf } from '#wasm/slices.ts';
import { type PreparedTransaction, prepareTransaction } from '../prepared-transaction.ts';
import type { RecentTransfers } from './recent-transfers.ts';
import { TransferColumns } from './transfer-columns.ts';

/** The indexes of a batch from `from` up to, but not including, `to`. */
export interface BatchRange {
  readonly from: number;
  readonly to: number;
}

/**
 * Transactions as columns. A plain transfer has no object: the constructor reads its fields from its bytes. Any other
 * transaction is listed in `others`, and its columns are filled when it is decoded. The creator hashes a batch
 * before anything is decoded.
 */
export class TransactionBatch {
  readonly transactions: Slices;
  readonly columns: TransferColumns;
  readonly count: number;
  /** The indexes of the transactions that are not plain transfers, ascending. */
  readonly others: number[] = [];
  /** The payer's address, then the recipient's, as in PackedReceipts. */
  readonly parties: Uint8Array;
  /** 0 for a transaction that never expires. Exact for every height that a chain can reach. */
  readonly lastHeights: Float64Array;
  readonly hashes: HashList;
  readonly replayKeys: HashList;
  /** The indexes of the transactions that were not among the recent transfers, and so have to be hashed. */
  readonly unseen: readonly number[];
  readonly #unseenPlain: number[] = [];
  readonly #decoded = new Map<number, PreparedTransaction>();

  /** @param known supplies the rows that were read before */
  constructor(transactions: Slices, networkId: string, known?: Pick<RecentTransfers, 'recall'>) {
    const columns = new TransferColumns(transactions.starts.length);
    this.transactions = transactions;
    this.count = transactions.starts.length;
    this.columns = columns;
    this.parties = columns.parties;
    this.lastHeights = columns.lastHeights;
    this.hashes = columns.hashes;
    this.replayKeys = columns.replayKeys;
    this.unseen = known?.recall(transactions, columns) ?? [...transactions.starts.keys()];
    if (this.unseen.length > 0) columns.read(transactions, this.unseen, networkId);
    for (const index of this.unseen) (this.isPlain(index) ? this.#unseenPlain : this.others).push(index);
  }

  /** Hashes the batch on this thread. */
  hash(): this {
    const { whole, signed } = this.unhashed();
    this.setDigests(hashSlices('sha3-256', whole), hashSlices('sha3-256', signed));
    return this;
  }

  /** The unseen transactions, and what the senders of the plain transfers among them signed. */
  unhashed(): { whole: Slices; signed: SignedSlices } {
    return { whole: pickSlices(this.transactions, this.unseen), signed: this.signedSlices(this.#unseenPlain) };
  }

  /** Takes the SHA3-256 digests of `unhashed()`. */
  setDigests(whole: HashList, signed: HashList): void {
    scatter(whole, this.hashes, this.unseen);
    scatter(signed, this.replayKeys, this.#unseenPlain);
  }

  /** Lets later batches reuse the columns of this one. It must be hashed, and its bytes must not change. */
  keepIn(recent: RecentTransfers): void {
    recent.keep(this.transactions, this.columns, this.#unseenPlain.length);
  }

  /** True for a plain transfer whose public key belongs to its sender. */
  isPlain(index: number): boolean {
    return this.columns.signatureFields[index] !== 0;
  }

  /** The amount of a plain transfer. */
  amountOf(index: number): bigint {
    return BigInt(this.columns.amounts[index]!);
  }

  /** True for a plain transfer with a memo or a maximum fee. */
  hasOptionalFields(index: number): boolean {
    return this.columns.maxFees[index] !== 0;
  }

  /** True only if a plain transfer allows this fee. Otherwise `maxFeeError` decides. */
  allowsFee(index: number, fee: bigint): boolean {
    return !this.hasOptionalFields(index) || Number(fee) <= this.columns.maxFees[index]!;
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

  isDecoded(index: number): boolean {
    return this.#decoded.has(index);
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

  /** Like `count`, but a `MessageBatch` counts each of its messages. */
  countMessages(): number {
    return this.decodeOthers().reduce(
      (sum, { transaction }) => sum + messageCount(transaction.message) - 1,
      this.count,
    );
  }

  /** The work of all transactions, in transfers. */
  weight(): number {
    return this.decodeOthers().reduce((sum, { weight }) => sum + weight - 1, this.count);
  }

  /** The concatenated addresses of the payers. Evidence has zeros. */
  payers(range?: BatchRange): Uint8Array {
    return this.#addressesAt(0, range);
  }

  /** The concatenated addresses of the recipients. A message without one has zeros. */
  recipients(range?: BatchRange): Uint8Array {
    return this.#addressesAt(ADDRESS_BYTES, range);
  }

  /**
   * The transactions at these ascending indexes, in the form that the verifier takes. Each must have a binary
   * signature. The encoding is canonical, so the signature field of every message type has the same layout.
   */
  signedSlices(indexes: readonly number[]): SignedSlices {
    const { bytes, starts, ends } = pickSlices(this.transactions, indexes);
    const gaps = pick(this.columns.signatureFields, indexes);
    for (let at = gaps.indexOf(0); at !== -1; at = gaps.indexOf(0, at + 1)) {
      gaps[at] = signatureFieldOf(this.decode(indexes[at]!).bytes);
    }
    return { bytes, starts, ends, gaps, gapBytes: SIGNATURE_FIELD_BYTES, keyAt: KEY_AT, signatureAt: SIGNATURE_AT };
  }

  #addressesAt(offset: number, { from, to }: BatchRange = { from: 0, to: this.count }): Uint8Array {
    const addresses = new Uint8Array((to - from) * ADDRESS_BYTES);
    const [source, target] = [viewOf(this.parties), viewOf(addresses)];
    for (let index = from; index < to; index++) {
      copyWords(source, index * PARTIES_BYTES + offset, target, (index - from) * ADDRESS_BYTES, ADDRESS_BYTES);
    }
    return addresses;
  }
}

/** Copies consecutive digests to these ascending indexes of a column, a run of indexes at a time. */
function scatter(digests: HashList, column: HashList, indexes: readonly number[]): void {
  for (let first = 0, end = 1; end <= indexes.length; end++) {
    if (end < indexes.length && indexes[end] === indexes[end - 1]! + 1) continue;
    column.set(digests.subarray(first * HASH_BYTES, end * HASH_BYTES), indexes[first]! * HASH_BYTES);
    first = end;
  }
}

import { viewOf } from '#wasm/slices.ts';
import { ADDRESS_BYTES } from '../encoding/address.ts';
import { type HashList, hashAt, joinHashes } from '../encoding/hash-list.ts';
import { fromHex, toHex } from '../encoding/hex.ts';
import { HASH_BYTES } from '../encoding/sizes.ts';

/** The result of one transaction, as it is indexed. */
export interface ReceiptRow {
  /** SHA3-256 of the transaction's bytes, 32 bytes. */
  hash: Uint8Array;
  /** SHA3-256 of the signed bytes (32 bytes). It identifies a replay. */
  replayKey: Uint8Array;
  /** The last height at which it can be committed. It leaves the replay window after that. */
  validUntilHeight: bigint;
  /** 0, or the code of the failed handler (the fee was kept). */
  code: number;
  /** If `code` is 0, the IDs that the transaction created, or else empty. SQL views separate the two. */
  error: string;
  signer: Uint8Array;
  /** Empty where the message has no recipient. */
  recipient: Uint8Array;
  /** Full protobuf name, e.g. `utility.MessageSend`. */
  messageType: string;
}

/** The rest of the receipt of a transaction that is not a successful transfer. */
export interface ReceiptDetail extends Omit<ReceiptRow, 'hash' | 'replayKey' | 'validUntilHeight'> {
  index: number;
}

/** The receipts of a block, as columns in the order of its transactions. */
export interface PackedReceipts {
  hashes: HashList;
  replayKeys: HashList;
  /** The last valid heights, 8 big-endian bytes each. */
  validUntil: Uint8Array;
  /** The signer's address, then the recipient's. One that is absent is all zeros. */
  parties: Uint8Array;
  /** By ascending index. */
  details: ReceiptDetail[];
}

export const HEIGHT_BYTES = 8;
export const PARTIES_BYTES = 2 * ADDRESS_BYTES;

/**
 * For each address in `parties`, the row of the block's balances that probably has it, in two little-endian bytes. The
 * ledger knows it, which saves the index a lookup. A wrong number costs only that lookup.
 */
export type PartyRows = Uint8Array;

const TRANSFER = 'utility.MessageSend';

/** What a successful receipt has in place of an error. */
export function formatCreated(ids: readonly string[]): string {
  return ids.join(' ');
}

export function parseCreated(text: string): string[] {
  return text === '' ? [] : text.split(' ');
}

/** An error as it is stored and served. SQL text cannot hold a zero byte. */
export function storedError(error: string): string {
  return error.replaceAll('\0', '\ufffd');
}

/** The ID in a receipt that names whom a batch, or an executed proposal or referendum, has paid. */
export function payeeId(address: Uint8Array): string {
  return `payee-${toHex(address)}`;
}

/** The addresses in a receipt's `payeeId`s, apart from the signer and the recipient. */
export function thirdPartiesOf({ code, error, signer, recipient }: ReceiptDetail): Uint8Array[] {
  const payees = (code === 0 && error.match(/(?<=\bpayee-)[0-9a-f]{40}/g)) || [];
  return payees.filter((hex) => hex !== toHex(signer) && hex !== toHex(recipient)).map((hex) => fromHex(hex));
}

export function receiptCount({ hashes }: PackedReceipts): number {
  return hashes.length / HASH_BYTES;
}

/** Null for a successful transfer, which the columns describe in full. */
export function detailOf(row: ReceiptRow, index: number): ReceiptDetail | null {
  const { code, error, signer, recipient, messageType } = row;
  return code === 0 && messageType === TRANSFER ? null : { index, code, error, signer, recipient, messageType };
}

export function packReceipts(rows: readonly ReceiptRow[]): PackedReceipts {
  const validUntil = new Uint8Array(rows.length * HEIGHT_BYTES);
  const heights = viewOf(validUntil);
  const parties = new Uint8Array(rows.length * PARTIES_BYTES);
  for (const [index, row] of rows.entries()) {
    heights.setBigUint64(index * HEIGHT_BYTES, row.validUntilHeight);
    parties.set(row.signer, index * PARTIES_BYTES);
    parties.set(row.recipient, index * PARTIES_BYTES + ADDRESS_BYTES);
  }
  return {
    hashes: joinHashes(rows.map(({ hash }) => hash)),
    replayKeys: joinHashes(rows.map(({ replayKey }) => replayKey)),
    validUntil,
    parties,
    details: rows.flatMap((row, index) => detailOf(row, index) ?? []),
  };
}

/** What the columns say of one transaction: all, if it is a successful transfer. The byte fields are views into them. */
export function transferReceiptAt(packed: PackedReceipts, index: number): ReceiptRow {
  const at = index * PARTIES_BYTES;
  return {
    hash: hashAt(packed.hashes, index),
    replayKey: hashAt(packed.replayKeys, index),
    validUntilHeight: viewOf(packed.validUntil).getBigUint64(index * HEIGHT_BYTES),
    code: 0,
    error: '',
    signer: packed.parties.subarray(at, at + ADDRESS_BYTES),
    recipient: packed.parties.subarray(at + ADDRESS_BYTES, at + PARTIES_BYTES),
    messageType: TRANSFER,
  };
}

export function unpackReceipts(packed: PackedReceipts): ReceiptRow[] {
  const rows = Array.from({ length: receiptCount(packed) }, (_, index) => transferReceiptAt(packed, index));
  for (const { index, ...detail } of packed.details) Object.assign(rows[index]!, detail);
  return rows;
}

import { beaconOf, continuesBeacon } from '#chain/blocks/beacon.ts';
import { blockHash, bodyRoot, decodeHeader, type Header } from '#chain/blocks/block.ts';
import { decodeQc, STEP_COMMIT } from '#chain/consensus/consensus.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { nullIfInvalid } from '#chain/encoding/invalid-data.ts';
import type { ReceiptRow } from '#chain/transactions/receipts.ts';
import { indexEntry } from './index-entry.ts';

/** A row of the `block` table. */
export interface BlockRow {
  readonly height: bigint;
  readonly hash: Uint8Array;
  readonly header: Uint8Array;
  readonly state_hash: Uint8Array;
  readonly parent_hash: Uint8Array;
  readonly proposer: Uint8Array;
  readonly timestamp_ms: bigint;
  readonly commit_qc: Uint8Array | null;
  /** Null, like the size, if only the header is stored. */
  readonly transactions: number | null;
  readonly size_bytes: number | null;
  /** Null in header version 1. */
  readonly beacon: Uint8Array | null;
}

/** The transactions of a block with their receipts. */
export type StoredBody = readonly (ReceiptRow & { readonly bytes: Uint8Array })[];

/** A decoded header and its computed hash. */
export interface StoredHeader {
  readonly header: Header;
  readonly hash: Uint8Array;
}

/**
 * Yields each way in which a block's row and transactions contradict its header or its parent.
 * @param parent null if it is missing or unreadable
 */
export function* findBlockFaults(row: BlockRow, body: StoredBody, parent: StoredHeader | null): Generator<string> {
  const stored = tryDecode(row);
  if (stored === null) {
    yield 'its header cannot be read';
    return;
  }
  const { header } = stored;
  if (!equalBytes(stored.hash, row.hash)) yield 'the block hash does not match the header';
  const isCopied =
    header.height === row.height &&
    header.timestamp_ms === row.timestamp_ms &&
    equalBytes(header.stateHash, row.state_hash) &&
    equalBytes(header.parentHash, row.parent_hash) &&
    equalBytes(header.proposerAddress, row.proposer) &&
    isBeaconCopied(header, row.beacon);
  if (!isCopied) yield 'the columns do not match the header';
  if (parent !== null && !follows(header, parent)) yield 'the block does not follow its parent';
  if (row.height > 0n && !isDecided(row)) yield 'the commit certificate is unreadable or belongs to another block';
  if (row.transactions === null) return;
  const bytes = row.header.length + body.reduce((sum, one) => sum + one.bytes.length, 0);
  const isWhole = row.transactions === body.length && row.size_bytes === bytes;
  if (!isWhole || !equalBytes(bodyRoot(body.map((one) => one.bytes)), header.bodyRoot)) {
    yield `the transactions do not match the header (expected ${row.transactions}, found ${body.length})`;
  }
}

/** Decodes and hashes the header of a row. Returns null if it is malformed. */
export function tryDecode({ header: bytes }: BlockRow): StoredHeader | null {
  return nullIfInvalid(() => {
    const header = decodeHeader(bytes);
    return { header, hash: blockHash(header) };
  });
}

/** False if the index would miss the transaction or list it under the wrong address. */
export function isIndexed(row: StoredBody[number]): boolean {
  const entry = nullIfInvalid(() => indexEntry(row.bytes));
  return (
    entry !== null &&
    equalBytes(entry.hash, row.hash) &&
    entry.validUntilHeight === row.validUntilHeight &&
    entry.messageType === row.messageType &&
    equalBytes(entry.signer, row.signer) &&
    equalBytes(entry.recipient, row.recipient)
  );
}

function follows(header: Header, parent: StoredHeader): boolean {
  return (
    header.height === parent.header.height + 1n &&
    equalBytes(header.parentHash, parent.hash) &&
    equalBytes(header.prevStateHash, parent.header.stateHash) &&
    continuesBeacon(header, parent.header)
  );
}

function isBeaconCopied(header: Header, column: Uint8Array | null): boolean {
  if (header.beacon === undefined) return column === null;
  const beacon = nullIfInvalid(() => beaconOf(header));
  return beacon !== null && column !== null && equalBytes(beacon, column);
}

function isDecided({ height, hash, commit_qc }: BlockRow): boolean {
  const qc = commit_qc === null ? null : nullIfInvalid(() => decodeQc(commit_qc));
  return qc !== null && qc.step === STEP_COMMIT && qc.height === height && equalBytes(qc.blockHash, hash);
}

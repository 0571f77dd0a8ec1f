import { CodedError } from '#runtime/errors.ts';
import { equalBytes } from '#wasm/bytes.ts';
import { readAttributes, readEmptyAttributes } from './address.ts';
import { CborReader } from './cbor-reader.ts';
import { join } from './cbor-writer.ts';
import { laterEraOf } from './eras.ts';
import {
  type Certificate,
  type Proposal,
  readCertificate,
  readProposal,
  readVersion,
  readVote,
  type Version,
  type Vote,
} from './governance.ts';
import { digest, HASH_BYTES, KEY_BYTES, SIGNATURE_BYTES } from './hashes.ts';
import { matchesSscProof, readSscPayload, readSscProof, type SscParts } from './ssc.ts';
import { readTransaction, type Transaction } from './transaction.ts';

/** The tag of a delegate signature, the only type that occurs on the chain. */
const DELEGATED = 2;
const BOUNDARY_HEAD = Uint8Array.of(0x82, 0);
const MAIN_HEAD = Uint8Array.of(0x82, 1);
/** The attribute with which a boundary block of any epoch claims to be the first block of its chain. */
const GENESIS_TAG = { key: 255, value: new TextEncoder().encode('Genesis') };

interface Common {
  /** The first value in the block that cardano-ledger cannot decode. */
  readonly deviation: CodedError | undefined;
  /** The block's size, excluding the [kind, block] wrapper. */
  readonly size: number;
  readonly header: Uint8Array;
  readonly magic: number;
  readonly previous: Uint8Array;
  readonly epoch: bigint;
  /** The number of main blocks up to this one. */
  readonly number: bigint;
}

/** An epoch boundary block (EBB). It is unsigned and does not change the ledger. */
export interface BoundaryBlock extends Common {
  readonly kind: 'boundary';
  readonly hasGenesisTag: boolean;
}

export interface MainBlock extends Common {
  readonly kind: 'main';
  /** Counted from the start of `epoch`. It may reach into a later epoch. */
  readonly slotInEpoch: number;
  readonly proof: BodyProof;
  /** The signed header fields, in order. */
  readonly signedParts: readonly Uint8Array[];
  readonly genesisKey: Uint8Array;
  readonly delegate: Uint8Array;
  readonly signature: Uint8Array;
  /** The protocol version that the issuer endorses. */
  readonly version: Version;
  readonly transactions: readonly Transaction[];
  readonly certificateBytes: Uint8Array;
  readonly certificates: readonly Certificate[];
  readonly updateBytes: Uint8Array;
  readonly proposal: Proposal | undefined;
  readonly votes: readonly Vote[];
}

/** The header's commitment to the body. */
interface BodyProof {
  readonly transactions: number;
  readonly merkleRoot: Uint8Array;
  readonly witnesses: Uint8Array;
  readonly lottery: SscParts;
  readonly certificates: Uint8Array;
  readonly update: Uint8Array;
}

export type Block = BoundaryBlock | MainBlock;

/** The header fields that place a block in the chain. */
export interface Header {
  readonly isBoundary: boolean;
  readonly bytes: Uint8Array;
  readonly magic: number;
  readonly previous: Uint8Array;
  readonly epoch: bigint;
  /** 0 for a boundary block. */
  readonly slotInEpoch: number;
  readonly number: bigint;
  /** The signing key. Boundary blocks have none. */
  readonly delegate: Uint8Array | undefined;
  readonly hasGenesisTag: boolean;
}

/** Decodes a standalone header. @param kind 0 boundary, 1 main @throws CodedError BYRON_MALFORMED */
export function decodeHeader(kind: number, bytes: Uint8Array): Header {
  const reader = new CborReader(bytes);
  const header = readAnyHeader(reader, kind === 0);
  reader.end();
  return header;
}

/** Decodes only the header of a stored block. @throws CodedError BYRON_MALFORMED */
export function headerOf(stored: Uint8Array): Header {
  const reader = new CborReader(stored);
  const isBoundary = readKind(reader) === 0;
  reader.record(3);
  return readAnyHeader(reader, isBoundary);
}

/** Reads the start of a stored block: 0 for a boundary block, 1 for a main block. */
function readKind(reader: CborReader): number {
  const era = (reader.bytes[1] ?? 0) > 1 ? laterEraOf(reader.bytes) : undefined;
  if (era !== undefined)
    throw new CodedError('BYRON_MALFORMED', `The block belongs to a later era (${era}). Only Byron is supported.`, {
      era,
    });
  reader.record(2);
  return reader.small(1);
}

function readAnyHeader(reader: CborReader, isBoundary: boolean): Header {
  if (isBoundary) {
    const { header: bytes, magic, previous, epoch, number, hasGenesisTag } = readBoundaryHeader(reader);
    return { isBoundary, bytes, magic, previous, epoch, number, slotInEpoch: 0, delegate: undefined, hasGenesisTag };
  }
  const { header: bytes, magic, previous, epoch, slotInEpoch, number, delegate } = readHeader(reader);
  return { isBoundary, bytes, magic, previous, epoch, slotInEpoch, number, delegate, hasGenesisTag: false };
}

/** The bytes that the block hash covers. */
export function headerHashInput(isBoundary: boolean, header: Uint8Array): Uint8Array {
  return join(isBoundary ? BOUNDARY_HEAD : MAIN_HEAD, header);
}

/** The hash of a block. */
export function hashOfHeader({ isBoundary, bytes }: Header): Uint8Array {
  return digest(headerHashInput(isBoundary, bytes));
}

/** @param slots slots per epoch */
export function slotOfHeader(
  { epoch, slotInEpoch = 0 }: { readonly epoch: bigint; readonly slotInEpoch?: number },
  slots: bigint,
): bigint {
  return epoch * slots + BigInt(slotInEpoch);
}

/** Decodes a stored block: [kind, block], kind 0 for boundary and 1 for main. @throws CodedError BYRON_MALFORMED */
export function decodeBlock(bytes: Uint8Array): Block {
  const reader = new CborReader(bytes);
  const isMain = readKind(reader) === 1;
  const block = isMain ? readMain(reader) : readBoundary(reader);
  reader.end();
  return block;
}

function readBoundary(reader: CborReader): BoundaryBlock {
  const start = reader.at;
  reader.record(3);
  const header = readBoundaryHeader(reader);
  // The slot leaders and the attributes are unused.
  reader.list(() => reader.skipBlob());
  reader.record(1);
  for (let left = reader.map(); left > 0; left--) {
    reader.small(0xff);
    reader.skipBlob();
  }
  return { kind: 'boundary', size: reader.at - start, deviation: reader.findings.firstDeviation, ...header };
}

function readBoundaryHeader(reader: CborReader) {
  const start = reader.at;
  reader.record(5);
  const magic = reader.signed();
  const previous = reader.blob(HASH_BYTES);
  reader.skipBlob();
  reader.record(2);
  const epoch = reader.uint();
  const number = readNumber(reader);
  const tag = reader.expect('a list of one attribute map', () => {
    reader.record(1);
    return readAttributes(reader).get(GENESIS_TAG.key);
  });
  const hasGenesisTag = tag !== undefined && equalBytes(tag, GENESIS_TAG.value);
  return { header: reader.since(start), magic, previous, epoch, number, hasGenesisTag };
}

function readMain(reader: CborReader): MainBlock {
  const start = reader.at;
  reader.record(3);
  const header = readHeader(reader);
  reader.record(4);
  const transactions = reader.list(() => readTransaction(reader));
  readUnproven(reader, readSscPayload, (payload) => matchesSscProof(payload, header.proof.lottery));
  const certificateStart = reader.at;
  const certificates = reader.list(() => readCertificate(reader));
  const certificateBytes = reader.since(certificateStart);
  const updateStart = reader.at;
  reader.record(2);
  const proposals = Array.from({ length: reader.array() }, () => readProposal(reader));
  if (proposals.length > 1) throw reader.fault('an update payload with at most one proposal', updateStart);
  const votes = reader.list(() => readVote(reader));
  const updateBytes = reader.since(updateStart);
  readUnproven(reader, readBlockAttributes, (bytes) => equalBytes(digest(bytes), header.attributesHash));
  // Copied field by field: spreading two objects of this size takes longer than decoding the block.
  return {
    kind: 'main',
    size: reader.at - start,
    header: header.header,
    magic: header.magic,
    previous: header.previous,
    epoch: header.epoch,
    number: header.number,
    slotInEpoch: header.slotInEpoch,
    proof: header.proof,
    signedParts: header.signedParts,
    genesisKey: header.genesisKey,
    delegate: header.delegate,
    signature: header.signature,
    version: header.version,
    deviation: reader.findings.firstDeviation,
    transactions,
    certificates,
    certificateBytes,
    proposal: proposals[0],
    votes,
    updateBytes,
  };
}

/**
 * Reads a part of the body whose proof cardano-ledger ignores. Any peer can replace such a part, so a deviation in it
 * is tolerated only if the proof shows that the block's issuer put it there.
 */
function readUnproven<T>(
  reader: CborReader,
  read: (reader: CborReader) => T,
  matchesProof: (part: T) => boolean,
): void {
  const { findings } = reader;
  const { deviations } = findings;
  const part = read(reader);
  if (findings.deviations > deviations && !matchesProof(part)) throw findings.firstDeviation;
}

function readBlockAttributes(reader: CborReader): Uint8Array {
  const start = reader.at;
  reader.expect('a list of one empty attribute map', () => {
    reader.record(1);
    reader.emptyMap();
  });
  return reader.since(start);
}

function readHeader(reader: CborReader) {
  const start = reader.at;
  reader.record(5);
  const magic = reader.small();
  const previousStart = reader.at;
  const previous = reader.blob(HASH_BYTES);
  const proof = readProof(reader);
  const previousAndProof = reader.since(previousStart);
  reader.record(4);
  const slotStart = reader.at;
  reader.record(2);
  const epoch = reader.uint();
  const slotInEpoch = reader.small(Number.MAX_SAFE_INTEGER);
  const slotBytes = reader.since(slotStart);
  const genesisKey = reader.blob(KEY_BYTES);
  const numberStart = reader.at;
  const number = readNumber(reader);
  const numberBytes = reader.since(numberStart);
  const { delegate, signature } = readSignature(reader);
  const extraStart = reader.at;
  reader.record(4);
  const version = readVersion(reader);
  reader.record(2);
  reader.expect('a software name in UTF-8', () => reader.text());
  reader.small();
  readEmptyAttributes(reader);
  const attributesHash = reader.blob();
  const signedParts = [previousAndProof, slotBytes, numberBytes, reader.since(extraStart)];
  return {
    header: reader.since(start),
    magic,
    previous,
    proof,
    epoch,
    slotInEpoch,
    genesisKey,
    number,
    delegate,
    signature,
    version,
    attributesHash,
    signedParts,
  };
}

function readNumber(reader: CborReader): bigint {
  reader.record(1);
  return reader.uint();
}

function readProof(reader: CborReader) {
  reader.record(4);
  reader.record(3);
  const transactions = reader.small();
  const merkleRoot = reader.blob(HASH_BYTES);
  const witnesses = reader.blob(HASH_BYTES);
  const lottery = readSscProof(reader);
  return {
    transactions,
    merkleRoot,
    witnesses,
    lottery,
    certificates: reader.blob(HASH_BYTES),
    update: reader.blob(HASH_BYTES),
  };
}

function readSignature(reader: CborReader): { delegate: Uint8Array; signature: Uint8Array } {
  reader.record(2);
  const start = reader.at;
  if (reader.small() !== DELEGATED) throw reader.fault('a delegate signature (type 2)', start);
  reader.record(2);
  reader.record(4);
  reader.expect('the epoch of a certificate', () => reader.uint());
  reader.skipBlob(KEY_BYTES);
  const delegate = reader.blob(KEY_BYTES);
  reader.skipBlob(SIGNATURE_BYTES);
  return { delegate, signature: reader.blob(SIGNATURE_BYTES) };
}

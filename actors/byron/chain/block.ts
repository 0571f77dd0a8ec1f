import { CodedError } from '../../../runtime/errors.ts';
import { readSscKind, readSscPayload, type SscParts } from './body-proof.ts';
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
import { digest, HASH_BYTES, KEY_BYTES, ROOT_BYTES, SIGNATURE_BYTES } from './hashes.ts';
import { readTransaction, type Transaction } from './transaction.ts';

/** The tag of a delegate signature, the only type that occurs on the chain. */
const DELEGATED = 2;
const BOUNDARY_HEAD = Uint8Array.of(0x82, 0);
const MAIN_HEAD = Uint8Array.of(0x82, 1);

interface Common {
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
interface BoundaryBlock extends Common {
  readonly kind: 'boundary';
  readonly bodyHash: Uint8Array;
  readonly body: Uint8Array;
}

export interface MainBlock extends Common {
  readonly kind: 'main';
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
  /** The SSC (shared seed computation) payload. It is unused, but the header commits to it. */
  readonly lottery: SscParts;
  readonly certificateBytes: Uint8Array;
  readonly certificates: readonly Certificate[];
  readonly updateBytes: Uint8Array;
  readonly proposal: Proposal | undefined;
  readonly votes: readonly Vote[];
  readonly attributes: Uint8Array;
  readonly attributesHash: Uint8Array;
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
    const { header: bytes, magic, previous, epoch, number } = readBoundaryHeader(reader);
    return { isBoundary, bytes, magic, previous, epoch, number, slotInEpoch: 0, delegate: undefined };
  }
  const { header: bytes, magic, previous, epoch, slotInEpoch, number, delegate } = readHeader(reader);
  return { isBoundary, bytes, magic, previous, epoch, slotInEpoch, number, delegate };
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
export function slotOfHeader({ epoch, slotInEpoch }: Header, slots: bigint): bigint {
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
  const { header, magic, previous, bodyHash, epoch, number } = readBoundaryHeader(reader);
  const bodyStart = reader.at;
  reader.list(() => reader.skipBlob(ROOT_BYTES));
  const body = reader.since(bodyStart);
  // No hash covers this field, and it is empty on every chain.
  reader.record(1);
  reader.emptyMap();
  return { kind: 'boundary', size: reader.at - start, header, magic, previous, epoch, number, bodyHash, body };
}

function readBoundaryHeader(reader: CborReader) {
  const start = reader.at;
  reader.record(5);
  const magic = reader.small();
  const previous = reader.blob(HASH_BYTES);
  const bodyHash = reader.blob(HASH_BYTES);
  reader.record(2);
  const epoch = reader.uint();
  const number = readNumber(reader);
  reader.skip();
  return { header: reader.since(start), magic, previous, bodyHash, epoch, number };
}

function readMain(reader: CborReader): MainBlock {
  const start = reader.at;
  reader.record(3);
  const header = readHeader(reader);
  reader.record(4);
  const transactions = reader.list(() => readTransaction(reader));
  const lottery = readSscPayload(reader);
  const certificateStart = reader.at;
  const certificates = reader.list(() => readCertificate(reader));
  const certificateBytes = reader.since(certificateStart);
  const updateStart = reader.at;
  reader.record(2);
  const proposals = Array.from({ length: reader.array() }, () => readProposal(reader));
  if (proposals.length > 1) throw reader.fault('an update payload with at most one proposal', updateStart);
  const votes = reader.list(() => readVote(reader));
  const updateBytes = reader.since(updateStart);
  const attributes = reader.value();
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
    attributesHash: header.attributesHash,
    transactions,
    lottery,
    certificates,
    certificateBytes,
    proposal: proposals[0],
    votes,
    updateBytes,
    attributes,
  };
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
  const slotInEpoch = reader.small(0xffff);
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
  reader.skipText();
  reader.small();
  reader.skip();
  const attributesHash = reader.blob(HASH_BYTES);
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
  const { kind, hasFirst } = readSscKind(reader);
  const first = hasFirst ? reader.blob(HASH_BYTES) : undefined;
  const lottery = { kind, first, certificates: reader.blob(HASH_BYTES) };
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
  reader.skip();
  reader.skipBlob(KEY_BYTES);
  const delegate = reader.blob(KEY_BYTES);
  reader.skipBlob(SIGNATURE_BYTES);
  return { delegate, signature: reader.blob(SIGNATURE_BYTES) };
}

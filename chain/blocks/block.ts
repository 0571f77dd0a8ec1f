import { CodedError, hasCode } from '#runtime/errors.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import type { Slices } from '#wasm/slices.ts';
import { VRF_PROOF_BYTES } from '../consensus/ecvrf.ts';
import { ADDRESS_BYTES } from '../encoding/address.ts';
import {
  type CodePrefix,
  decodeCanonical,
  defineFormat,
  encodeCanonical,
  ensure,
  isUint64,
  NETWORK_ID,
} from '../encoding/canonical.ts';
import { equalBytes, fromHex, toHex } from '../encoding/hex.ts';
import { merkleRoot, merkleRootOfSlices } from '../encoding/merkle.ts';
import { maxTransactionBytes } from '../encoding/size-limit.ts';
import { HASH_BYTES, MAX_BLOCK_BYTES, MAX_HEADER_BYTES, MAX_QC_BYTES } from '../encoding/sizes.ts';
import { type BlockHeader, BlockHeaderSchema, BlockSchema } from '../gen/block_pb.ts';
import { splitBlock, splitBody } from './body.ts';
import { type HeaderCertificates, joinCertificates, splitCertificates } from './header-certificates.ts';

export { HASH_BYTES };
/** The header version of genesis, and of all blocks before protocol version 2. */
export const BLOCK_VERSION = 1;
/** The header version that adds the beacon. */
export const BEACON_BLOCK_VERSION = 2;

/** There are 22 trees; the bound leaves room. */
const MAX_STATE_TREES = 32;
/** Last millisecond of the year 9999, the end of a protobuf timestamp. */
const MAX_TIMESTAMP_MS = 253_402_300_799_999n;
const NONE = new Uint8Array();
const TREE_NAME = /^[a-z][a-z0-9_]{0,31}$/;

/** The header fields from which the block's beacon follows (beacon.ts). */
export interface BeaconProof {
  /** The proposer's VRF proof, 80 bytes. */
  proof: Uint8Array;
  /** The parent's beacon, 32 bytes. */
  previous: Uint8Array;
}

/**
 * A header is complete when it is proposed and never changes. A draft, which the proposer passes to persistence, has
 * empty state hashes.
 */
export interface Header extends HeaderCertificates {
  height: bigint;
  networkId: string;
  /** Root over the state tries after this block, 32 bytes; empty in a draft. */
  stateHash: Uint8Array;
  /** The parent's state hash, 32 bytes. */
  prevStateHash: Uint8Array;
  /** 20 bytes. */
  proposerAddress: Uint8Array;
  timestamp_ms: bigint;
  /** By ascending name; empty in a draft. */
  stateTreeHashes: { name: string; root: Uint8Array }[];
  /** validatorSetHash of this height's validators, 32 bytes. */
  valSetHash: Uint8Array;
  /** validatorSetHash of the next height's validators, 32 bytes. */
  nextValSetHash: Uint8Array;
  version: number;
  /** blockHash of the parent, 32 bytes. */
  parentHash: Uint8Array;
  /** bodyRoot of the transactions, 32 bytes. */
  bodyRoot: Uint8Array;
  /** Present exactly in version 2. */
  beacon?: BeaconProof;
}

export interface Block {
  header: Header;
  /** Canonical bytes of each transaction, in order. */
  transactions: Uint8Array[];
}

/** An encoded block whose header is decoded. The other fields are views into its bytes. */
export interface LocatedBlock {
  readonly header: Header;
  readonly headerBytes: Uint8Array;
  /** Their buffer is the block's body. */
  readonly transactions: Slices;
}

const HEADER = defineFormat(BlockHeaderSchema, 'block header', 'HEADER', MAX_HEADER_BYTES);
const BLOCK = defineFormat(BlockSchema, 'block', 'BLOCK', MAX_BLOCK_BYTES);

/** The names of the trees are sorted here. @throws HEADER_MALFORMED */
export function encodeHeader(header: Header): Uint8Array {
  return encodeCanonical(BlockHeaderSchema, headerFields(header, 'HEADER'));
}

/** Decodes the canonical bytes of a header. Accepts drafts.  @throws HEADER_* */
export function decodeHeader(bytes: Uint8Array): Header {
  return headerOf(decodeCanonical(HEADER, bytes), 'HEADER');
}

/** @throws BLOCK_MALFORMED */
export function encodeBlock(block: Block): Uint8Array {
  checkTransactions(block.transactions);
  const blockHeader = headerFields(block.header, 'BLOCK');
  return encodeCanonical(BlockSchema, { blockHeader, transactions: block.transactions });
}

/**
 * Reads a block and checks that its header is complete and commits to exactly these transactions. The transactions
 * are not decoded.
 * @throws BLOCK_*
 */
export function decodeBlock(bytes: Uint8Array): Block {
  const wire = decodeCanonical(BLOCK, bytes);
  ensure(wire.blockHeader !== undefined, 'BLOCK', 'header', 'is missing');
  const header = headerOf(wire.blockHeader, 'BLOCK');
  checkComplete(header);
  checkTransactions(wire.transactions);
  checkBodyRoot(header, bodyRoot(wire.transactions), wire.transactions.length);
  return { header, transactions: wire.transactions };
}

/**
 * Checks all that decodeBlock does except the body root, but copies nothing and makes no object for a
 * transaction. @throws BLOCK_*
 */
export function locateBlock(bytes: Uint8Array): LocatedBlock {
  ensure(bytes.length <= MAX_BLOCK_BYTES, 'BLOCK', 'block', `has at most ${MAX_BLOCK_BYTES} bytes`);
  const { header: headerBytes, body } = splitBlock(bytes);
  const { blockHeader } = decodeCanonical(BLOCK, bytes.subarray(0, bytes.length - body.length));
  const header = headerOf(blockHeader!, 'BLOCK');
  checkComplete(header);
  return { header, headerBytes, transactions: splitBody(body) };
}

/** The header of a block that decodeBlock would accept, at a fraction of the cost. @throws BLOCK_* */
export function verifiedHeader(bytes: Uint8Array): Header {
  const { header, transactions } = locateBlock(bytes);
  checkBodyRoot(header, bodyRootOf(transactions), transactions.starts.length);
  return header;
}

function checkBodyRoot(header: Header, root: Uint8Array, transactions: number): void {
  if (equalBytes(root, header.bodyRoot)) return;
  const message = 'the transactions do not match the body root in the header';
  throw new CodedError('BLOCK_BODY_ROOT_MISMATCH', message, { height: header.height, transactions });
}

/** A block's ID: the SHA-256 of its encoded header. */
export function blockHash(header: Header): Uint8Array {
  return sha256(encodeHeader(header));
}

/** Merkle root over the bytes of the transactions in order (merkle.ts); 32 zero bytes for none. */
export function bodyRoot(transactions: readonly Uint8Array[]): Uint8Array {
  return merkleRoot(transactions);
}

/** Like bodyRoot, for transactions that lie in one buffer. */
export function bodyRootOf(transactions: Slices): Uint8Array {
  return merkleRootOfSlices(transactions);
}

function headerFields(header: Header, prefix: CodePrefix) {
  const trees = [...header.stateTreeHashes].sort((a, b) => (a.name < b.name ? -1 : 1));
  checkHeader({ ...header, stateTreeHashes: trees }, prefix);
  return {
    height: header.height,
    networkId: header.networkId,
    stateHash: toHex(header.stateHash),
    prevStateHash: toHex(header.prevStateHash),
    proposerAddress: header.proposerAddress,
    quorumCertificate: joinCertificates(header),
    timestamp: { seconds: header.timestamp_ms / 1_000n, nanos: Number(header.timestamp_ms % 1_000n) * 1_000_000 },
    stateTreeHashes: trees.map(({ name, root }) => ({ key: name, value: toHex(root) })),
    valSetHash: toHex(header.valSetHash),
    nextValSetHash: toHex(header.nextValSetHash),
    version: header.version,
    parentHash: header.parentHash,
    bodyRoot: header.bodyRoot,
    beaconProof: header.beacon?.proof ?? NONE,
    prevBeacon: header.beacon?.previous ?? NONE,
  };
}

function headerOf(wire: BlockHeader, prefix: CodePrefix): Header {
  const { seconds, nanos } = wire.timestamp ?? { seconds: -1n, nanos: 0 };
  const whole = nanos >= 0 && nanos < 1_000_000_000 && nanos % 1_000_000 === 0;
  ensure(seconds >= 0n && whole, prefix, 'timestamp', 'must be a whole number of milliseconds since 1970');
  const header: Header = {
    height: wire.height,
    networkId: wire.networkId,
    stateHash: hashOf(wire.stateHash, prefix, 'state_hash'),
    prevStateHash: hashOf(wire.prevStateHash, prefix, 'prev_state_hash'),
    proposerAddress: wire.proposerAddress,
    ...splitCertificates(wire.quorumCertificate),
    timestamp_ms: seconds * 1_000n + BigInt(nanos / 1_000_000),
    stateTreeHashes: wire.stateTreeHashes.map(({ key, value }) => ({
      name: key,
      root: hashOf(value, prefix, 'state_tree_hashes'),
    })),
    valSetHash: hashOf(wire.valSetHash, prefix, 'val_set_hash'),
    nextValSetHash: hashOf(wire.nextValSetHash, prefix, 'next_val_set_hash'),
    version: wire.version,
    parentHash: wire.parentHash,
    bodyRoot: wire.bodyRoot,
  };
  if (wire.beaconProof.length + wire.prevBeacon.length > 0) {
    header.beacon = { proof: wire.beaconProof, previous: wire.prevBeacon };
  }
  checkHeader(header, prefix);
  return header;
}

function hashOf(hex: string, prefix: CodePrefix, field: string): Uint8Array {
  try {
    return fromHex(hex);
  } catch (error) {
    ensure(!hasCode(error, 'HEX_INVALID'), prefix, field, 'must be lower-case hex');
    throw error;
  }
}

/** Checks the fields of a draft or complete header. */
function checkHeader(header: Header, prefix: CodePrefix): void {
  if (header.version !== BLOCK_VERSION && header.version !== BEACON_BLOCK_VERSION) {
    throw new CodedError(
      'BLOCK_VERSION_UNSUPPORTED',
      `this node supports only block versions ${BLOCK_VERSION} and ${BEACON_BLOCK_VERSION}`,
      {
        version: header.version,
      },
    );
  }
  ensure(isUint64(header.height), prefix, 'height', 'must be from 0 to 2^64 - 1');
  ensure(NETWORK_ID.test(header.networkId), prefix, 'network_id', 'must be 1 to 64 printable ASCII characters');
  const time = header.timestamp_ms;
  ensure(time >= 0n && time <= MAX_TIMESTAMP_MS, prefix, 'timestamp', 'must be from 1970 to 9999');
  ensure(header.quorumCertificate.length <= MAX_QC_BYTES, prefix, 'quorum_certificate', 'is too large');
  const { proposerAddress } = header;
  ensure(isEmptyOr(ADDRESS_BYTES, proposerAddress), prefix, 'proposer_address', 'must be 20 bytes');
  for (const field of [
    'stateHash',
    'prevStateHash',
    'valSetHash',
    'nextValSetHash',
    'parentHash',
    'bodyRoot',
  ] as const) {
    ensure(isEmptyOr(HASH_BYTES, header[field]), prefix, field, 'must be 32 bytes');
  }
  checkTrees(header.stateTreeHashes, prefix);
  checkBeacon(header, prefix);
}

function checkBeacon({ version, height, beacon }: Header, prefix: CodePrefix): void {
  if (version === BLOCK_VERSION) {
    ensure(beacon === undefined, prefix, 'beacon_proof', 'must be empty in version 1');
    return;
  }
  ensure(height > 0n, prefix, 'version', 'must be 1 in the genesis block');
  ensure(beacon?.proof.length === VRF_PROOF_BYTES, prefix, 'beacon_proof', 'must be 80 bytes');
  ensure(beacon.previous.length === HASH_BYTES, prefix, 'prev_beacon', 'must be 32 bytes');
}

function checkTrees(trees: Header['stateTreeHashes'], prefix: CodePrefix): void {
  ensure(trees.length <= MAX_STATE_TREES, prefix, 'state_tree_hashes', `has at most ${MAX_STATE_TREES} entries`);
  let last = '';
  for (const { name, root } of trees) {
    ensure(TREE_NAME.test(name), prefix, 'state_tree_hashes', 'contains an invalid tree name');
    ensure(last < name, prefix, 'state_tree_hashes', 'must be sorted by name, each name once');
    ensure(root.length === HASH_BYTES, prefix, 'state_tree_hashes', 'must have roots of 32 bytes');
    last = name;
  }
}

/** Only genesis, block 0, has no parent, no proposer and no earlier state. */
function checkComplete(header: Header): void {
  ensure(header.stateHash.length > 0, 'BLOCK', 'state_hash', 'is missing');
  ensure(header.bodyRoot.length > 0, 'BLOCK', 'body_root', 'is missing');
  ensure(header.stateTreeHashes.length > 0, 'BLOCK', 'state_tree_hashes', 'is missing');
  if (header.height === 0n) return;
  for (const field of ['prevStateHash', 'proposerAddress', 'valSetHash', 'nextValSetHash', 'parentHash'] as const) {
    ensure(header[field].length > 0, 'BLOCK', field, 'is missing');
  }
  const hasQc = header.quorumCertificate.length > 0;
  ensure(
    hasQc === header.height > 1n,
    'BLOCK',
    'quorum_certificate',
    'must be empty at height 1 and present at later heights',
  );
}

function checkTransactions(transactions: readonly Uint8Array[]): void {
  for (const bytes of transactions) {
    const limit = maxTransactionBytes(bytes);
    ensure(bytes.length > 0 && bytes.length <= limit, 'BLOCK', 'transactions', `must be 1 to ${limit} bytes each`);
  }
}

function isEmptyOr(length: number, bytes: Uint8Array): boolean {
  return bytes.length === 0 || bytes.length === length;
}

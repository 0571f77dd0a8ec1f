import { BinaryWriter } from '@bufbuild/protobuf/wire';
import { CodedError } from '#runtime/errors.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { equalBytes } from '../../encoding/hex.ts';
import {
  type ExistenceProof,
  HashOp,
  type InnerOp,
  type LeafOp,
  LengthOp,
  type ProofSpec,
} from '../../gen/ibc/ics23_pb.ts';
import { IAVL_SPEC } from './specs.ts';

/** The depth limit of a spec that names none. */
const DEFAULT_MAX_DEPTH = 128;
/** The first byte of an inner node, except in IAVL. Leaves begin with 0. */
export const INNER_PREFIX = 1;
/** The longest varint of an int64. */
const MAX_VARINT_BYTES = 10;

export function requireProof(ok: boolean, reason: string): asserts ok {
  if (!ok) throw new CodedError('IBC_PROOF_INVALID', `The proof is invalid: ${reason}.`);
}

/**
 * The root of the tree in which the proof's key has the proof's value.
 * @param spec one of the constants of specs.ts
 * @throws IBC_PROOF_INVALID if a step is not a node of that kind of tree
 */
export function rootOfExistence(spec: ProofSpec, { key, value, leaf, path }: ExistenceProof): Uint8Array {
  requireProof(key.length > 0 && value.length > 0, 'a key or value is empty');
  requireProof(path.length <= (spec.maxDepth || DEFAULT_MAX_DEPTH), 'it has too many steps');
  requireProof(leaf !== undefined && isLeafOf(spec, leaf), 'its leaf does not match the proof spec');
  let digest = leafDigest(leaf, key, value);
  for (const [index, step] of path.entries()) {
    requireProof(isStepOf(spec, step, index + 1), `step ${index + 1} does not match the proof spec`);
    digest = sha256(Buffer.concat([step.prefix, digest, step.suffix]));
  }
  return digest;
}

/** True if the step rises from the left child. The right child is then its suffix. */
export function isFromLeft(step: InnerOp): boolean {
  return step.suffix.length > 0;
}

function leafDigest(leaf: LeafOp, key: Uint8Array, value: Uint8Array): Uint8Array {
  const writer = new BinaryWriter().raw(leaf.prefix);
  for (const part of [leaf.prehashKey === HashOp.SHA256 ? sha256(key) : key, sha256(value)]) {
    if (leaf.length === LengthOp.VAR_PROTO) writer.bytes(part);
    else writer.raw(part);
  }
  return sha256(writer.finish());
}

function isLeafOf(spec: ProofSpec, leaf: LeafOp): boolean {
  const { hash, prehashKey, prehashValue, length, prefix } = spec.leafSpec!;
  if (leaf.hash !== hash || leaf.length !== length) return false;
  if (leaf.prehashKey !== prehashKey || leaf.prehashValue !== prehashValue) return false;
  if (spec !== IAVL_SPEC) return equalBytes(leaf.prefix, prefix);
  const node = readIavlNode(leaf.prefix);
  return leaf.prefix[0] === prefix[0] && node?.size === 1n && node.remainingBytes === 0;
}

/** @param level 1 for the parent of the leaf */
function isStepOf(spec: ProofSpec, step: InnerOp, level: number): boolean {
  const { hash, childSize, minPrefixLength, maxPrefixLength } = spec.innerSpec!;
  const leftChildBytes = isFromLeft(step) ? 0 : childSize;
  const ownBytes = step.prefix.length - leftChildBytes;
  if (step.hash !== hash || step.suffix.length !== childSize - leftChildBytes) return false;
  if (ownBytes < minPrefixLength || ownBytes > maxPrefixLength) return false;
  if (spec !== IAVL_SPEC) return step.prefix[0] === INNER_PREFIX;
  // What remains is the left child, if any, and the length of the child that the step rises from.
  const node = readIavlNode(step.prefix);
  return node !== null && node.height >= BigInt(level) && node.remainingBytes === leftChildBytes + 1;
}

/** An IAVL node begins with its height, size and version as zigzag varints. Null if one is missing or negative. */
function readIavlNode(prefix: Uint8Array): { height: bigint; size: bigint; remainingBytes: number } | null {
  const numbers: bigint[] = [];
  let start = 0;
  while (numbers.length < 3) {
    const last = prefix.subarray(start, start + MAX_VARINT_BYTES).findIndex((byte) => byte < 0x80);
    if (last < 0) return null;
    const digits = prefix.subarray(start, start + last + 1);
    const zigzag = digits.reduceRight((high, byte) => (high << 7n) | BigInt(byte & 0x7f), 0n);
    if (zigzag % 2n === 1n) return null;
    numbers.push(zigzag / 2n);
    start += digits.length;
  }
  return { height: numbers[0]!, size: numbers[1]!, remainingBytes: prefix.length - start };
}

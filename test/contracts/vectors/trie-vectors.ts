import assert from 'node:assert/strict';
import { hasCode } from '#runtime/errors.ts';
import {
  type Claim,
  type ClosestProof,
  type CompactProof,
  type Proof,
  SparseMerkleTrie,
  TrieKernel,
  type TrieOptions,
} from '#wasm/trie/trie.ts';
import type { Tally } from './tally.ts';

/** The file's own form; its `meta` explains the fields. Byte strings are hex. */
interface VectorProof {
  sideNodes: string[];
  nonMembershipLeafData?: string;
  siblingData?: string;
}
interface VectorCompact {
  sideNodes: string[] | null;
  bitMask: string;
  numSideNodes: number;
}
interface VectorClaim {
  key: string;
  value?: string;
  sum?: string;
  count?: string;
}
interface VectorMember extends VectorClaim {
  at: number;
  member: boolean;
  proof: VectorProof;
  compact?: VectorCompact;
  verify: boolean;
}
interface VectorClosest {
  at: number;
  path: string;
  flippedBits: number[];
  depth: number;
  closestPath: string;
  closestValueHash?: string;
  closestProof: VectorProof;
  compactFlippedBits?: string[];
  compactDepth?: string;
  compact?: VectorCompact;
  verify: string;
  strict: boolean;
  quirk?: string;
}
interface VectorNegative extends VectorClaim {
  desc: string;
  kind: 'proof' | 'closest';
  root: string;
  proof?: VectorProof;
  closest?: VectorClosest;
  expect: string;
}
interface VectorOperation {
  op: 'update' | 'delete' | 'commit' | 'import';
  k?: string;
  v?: string;
  w?: string;
  root: string;
  err?: string;
}
interface Sequence {
  name: string;
  kind: 'smt' | 'smst';
  pathHasher: string;
  valueHasher: string;
  emptyRoot: string;
  ops: VectorOperation[];
  finalSum?: string;
  finalCount?: number | string;
  proofs?: VectorMember[];
  closest?: VectorClosest[];
  negative?: VectorNegative[];
}

export interface TrieVectors {
  readonly sequences: readonly Sequence[];
}

export function isTrieVectors(content: object): content is TrieVectors {
  return 'sequences' in content;
}

const bytes = (hex: string): Uint8Array => Uint8Array.from(Buffer.from(hex, 'hex'));
const hex = (data: Uint8Array): string => Buffer.from(data).toString('hex');

/** Checks every root, proof, closest proof and tampered proof of a file. Each sequence has its own memory. */
export function checkTrieVectors({ sequences }: TrieVectors, build: 'plain' | 'simd', tally: Tally): void {
  for (const sequence of sequences) {
    const kernel = new TrieKernel(optionsOf(sequence), { build });
    const tries = checkRoots(sequence, kernel, tally);
    for (const vector of sequence.proofs ?? []) {
      tally.check('proof', `${sequence.name}, key ${vector.key}`, () =>
        checkProof(vector, tries[vector.at] as SparseMerkleTrie, kernel),
      );
    }
    for (const vector of sequence.closest ?? []) {
      tally.check('closest proof', `${sequence.name}, path ${vector.path}`, () =>
        checkClosest(vector, tries[vector.at] as SparseMerkleTrie, kernel),
      );
    }
    for (const vector of sequence.negative ?? []) {
      tally.check('tampered proof', `${sequence.name}, ${vector.desc}`, () => checkNegative(vector, kernel));
    }
    tally.check('memory', sequence.name, () => {
      for (const trie of tries) trie.release();
      const { leaves, branches } = kernel.usage;
      assert.deepEqual({ leaves, branches }, { leaves: 0, branches: 0 });
    });
  }
}

function optionsOf(sequence: Sequence): TrieOptions {
  return {
    sum: sequence.kind === 'smst',
    valueHasher: sequence.valueHasher === 'nil' ? 'none' : 'sha256',
    pathHasher: sequence.pathHasher === 'sha256' ? 'sha256' : Number(sequence.pathHasher.slice('identity'.length)),
  };
}

/** The tries before the first operation and after each. All stay valid while later ones are built. */
function checkRoots(sequence: Sequence, kernel: TrieKernel, tally: Tally): SparseMerkleTrie[] {
  const tries = [SparseMerkleTrie.empty(kernel)];
  tally.check('empty root', sequence.name, () => assert.equal(hex(tries[0]!.root), sequence.emptyRoot));
  for (const [i, operation] of sequence.ops.entries()) {
    const trie = tries.at(-1) as SparseMerkleTrie;
    const next = applied(trie, operation);
    tries.push(next);
    tally.check('root', `${sequence.name} after operation ${i}`, () => assert.equal(hex(next.root), operation.root));
  }
  tally.check('final trie', sequence.name, () => checkFinal(sequence, tries.at(-1) as SparseMerkleTrie, kernel));
  return tries;
}

function applied(trie: SparseMerkleTrie, { op, k, v, w }: VectorOperation): SparseMerkleTrie {
  const key = bytes(k ?? '');
  if (op === 'update') return trie.update([{ key, value: bytes(v ?? ''), weight: BigInt(w ?? 0) }]);
  return op === 'delete' ? trie.update([{ key, value: null }]) : trie;
}

/** Checks the sum and count, and that building the trie in one update gives the same root. */
function checkFinal(sequence: Sequence, last: SparseMerkleTrie, kernel: TrieKernel): void {
  if (sequence.finalSum !== undefined) assert.equal(last.sum, BigInt(sequence.finalSum));
  if (sequence.finalCount !== undefined) assert.equal(last.size, Number(sequence.finalCount));
  const entries = sequence.ops
    .filter(({ op }) => op === 'update' || op === 'delete')
    .map(({ op, k, v, w }) => ({
      key: bytes(k ?? ''),
      value: op === 'delete' ? null : bytes(v ?? ''),
      weight: BigInt(w ?? 0),
    }));
  const inOneGo = SparseMerkleTrie.empty(kernel).advance(entries);
  assert.deepEqual(inOneGo.root, last.root);
  assert.equal(inOneGo.size, last.size);
  inOneGo.release();
}

function proofOf(vector: VectorProof, { spec }: TrieKernel): Proof {
  return {
    sideNodes: vector.sideNodes.map((node) => (node === '' ? spec.placeholder : bytes(node))),
    nonMembershipLeafData: vector.nonMembershipLeafData === undefined ? null : bytes(vector.nonMembershipLeafData),
    siblingData: vector.siblingData === undefined ? null : bytes(vector.siblingData),
  };
}

function closestOf(vector: VectorClosest, kernel: TrieKernel): ClosestProof {
  return {
    path: bytes(vector.path),
    flippedBits: vector.flippedBits,
    depth: vector.depth,
    closestPath: bytes(vector.closestPath),
    closestValueHash: vector.closestValueHash === undefined ? null : bytes(vector.closestValueHash),
    closestProof: proofOf(vector.closestProof, kernel),
  };
}

function claimOf(vector: VectorClaim): Claim {
  return {
    key: bytes(vector.key),
    value: vector.value === undefined ? null : bytes(vector.value),
    weight: BigInt(vector.sum ?? 0),
    count: BigInt(vector.count ?? 1),
  };
}

/** Omits the sibling's encoding, which depends on history. The verifier checks its digest. */
function comparable(proof: Proof): object {
  return {
    sideNodes: proof.sideNodes.map(hex),
    leaf: proof.nonMembershipLeafData && hex(proof.nonMembershipLeafData),
    hasSibling: proof.siblingData !== null,
  };
}

/** The proof, its verification and its compact form must all match the vector. */
function checkProof(vector: VectorMember, trie: SparseMerkleTrie, kernel: TrieKernel): void {
  const proof = trie.prove(bytes(vector.key));
  const published = proofOf(vector.proof, kernel);
  assert.deepEqual(comparable(proof), comparable(published));
  assert.equal(trie.has(bytes(vector.key)), vector.member);
  for (const one of [proof, published]) {
    assert.equal(SparseMerkleTrie.verify(trie.root, claimOf(vector), one, kernel), vector.verify);
    const compact = SparseMerkleTrie.compact(one, kernel);
    if (vector.compact !== undefined) checkCompact(compact, vector.compact, one);
    assert.deepEqual(SparseMerkleTrie.expand(compact, kernel), one);
  }
}

function checkCompact(compact: CompactProof, vector: VectorCompact, proof: Proof): void {
  assert.equal(hex(compact.bitMask), vector.bitMask);
  assert.equal(compact.numSideNodes, vector.numSideNodes);
  const expected = vector.sideNodes ?? proof.sideNodes.filter((node) => node.some((byte) => byte !== 0)).map(hex);
  assert.deepEqual(compact.sideNodes.map(hex), expected);
}

/** The proof must match the vector, and pass the strict rule. */
function checkClosest(vector: VectorClosest, trie: SparseMerkleTrie, kernel: TrieKernel): void {
  const proof = trie.proveClosest(bytes(vector.path));
  const published = closestOf(vector, kernel);
  // The one quirk in the file: at the greatest depth the published code forgets to record the depth.
  const depth = vector.quirk === undefined ? vector.depth : vector.closestProof.sideNodes.length;
  assert.deepEqual(
    { ...proof, closestProof: comparable(proof.closestProof) },
    { ...published, depth, closestProof: comparable(published.closestProof) },
  );
  assert.equal(SparseMerkleTrie.verifyClosest(trie.root, proof, kernel), true);
  const compact = SparseMerkleTrie.compactClosest(proof, kernel);
  assert.deepEqual(SparseMerkleTrie.expandClosest(compact, kernel), proof);
  if (vector.quirk !== undefined) return;
  // The published verifier hashes a hashed value again and rejects it, so only the strict rule is checked.
  assert.equal(SparseMerkleTrie.verifyClosest(trie.root, published, kernel), vector.strict);
  if (vector.compactDepth !== undefined) assert.equal(hex(compact.depth), vector.compactDepth);
  if (vector.compactFlippedBits !== undefined) {
    assert.deepEqual(compact.flippedBits.map(hex), vector.compactFlippedBits);
  }
  if (vector.compact !== undefined) checkCompact(compact.closestProof, vector.compact, proof.closestProof);
}

/** Where this verifier is meant to be stricter than the published one. */
const STRICTER: Record<string, string> = {
  'short side node without sibling data (size check is skipped upstream)': 'error',
  'over-long side node without sibling data (truncated upstream, so it still verifies)': 'error',
  'unrelated leaf with inner prefix (upstream panics)': 'error',
};

/** Rejected like the vector, or more strictly where the published verifier is too lax. */
function checkNegative(vector: VectorNegative, kernel: TrieKernel): void {
  const root = bytes(vector.root);
  const { proof, closest } = vector;
  let expected = STRICTER[vector.desc] ?? vector.expect;
  if (closest !== undefined && expected === 'true') expected = String(closest.strict);
  const found = verdict(() =>
    closest === undefined
      ? SparseMerkleTrie.verify(root, claimOf(vector), proofOf(proof as VectorProof, kernel), kernel)
      : SparseMerkleTrie.verifyClosest(root, closestOf(closest, kernel), kernel),
  );
  assert.equal(found, expected);
}

/** 'true', 'false' or 'error', as in the file. */
function verdict(check: () => boolean): string {
  try {
    return String(check());
  } catch (error) {
    assert.ok(hasCode(error, 'PROOF_MALFORMED'), String(error));
    return 'error';
  }
}

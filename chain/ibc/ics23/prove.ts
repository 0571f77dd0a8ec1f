/**
 * Builds ICS-23 proofs from state tries. A trie holds only hashes, so this takes two steps: `traceKey` reads the trie,
 * and `encodeProof` adds the keys and values, which the caller has looked up meanwhile.
 */
import type { MessageInitShape } from '@bufbuild/protobuf';
import { sha256 } from '#wasm/hash/hash.ts';
import { bitAt } from '#wasm/trie/spec.ts';
import { SparseMerkleTrie } from '#wasm/trie/trie.ts';
import { encodeCanonical } from '../../encoding/canonical.ts';
import { compareBytes } from '../../encoding/hex.ts';
import { HASH_BYTES } from '../../encoding/sizes.ts';
import { MerkleProofSchema } from '../../gen/ibc/commitment_pb.ts';
import { type CommitmentProofSchema, type ExistenceProofSchema, HashOp } from '../../gen/ibc/ics23_pb.ts';
import { rootEntries, rootKey, type TreeHash } from '../../state/state-root.ts';
import { INNER_PREFIX } from './existence.ts';
import { SMT_SPEC } from './specs.ts';

const LEFT = 0;
const RIGHT = 1;

interface TracedLeaf {
  /** SHA-256 of the leaf's key. */
  readonly keyHash: Uint8Array;
  /** From the leaf up to the root, including empty subtrees. */
  readonly sideNodes: readonly Uint8Array[];
}

/** The leaf of a key, or else its neighbours. In an empty trie it has neither, and ICS-23 cannot prove that. */
export interface KeyTrace {
  readonly key: Uint8Array;
  readonly leaf?: TracedLeaf;
  readonly left?: TracedLeaf;
  readonly right?: TracedLeaf;
}

export interface Entry {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
}

/** Takes from a trie what the proof of a key needs. The result does not refer to the trie. */
export function traceKey(trie: SparseMerkleTrie, key: Uint8Array): KeyTrace {
  if (trie.has(key)) return { key, leaf: { keyHash: sha256(key), sideNodes: trie.prove(key).sideNodes } };
  return { key, left: neighbourOf(trie, key, LEFT), right: neighbourOf(trie, key, RIGHT) };
}

/** The key hashes whose entries `encodeProof` will ask for. */
export function tracedKeyHashes({ leaf, left, right }: KeyTrace): Uint8Array[] {
  return [leaf, left, right].flatMap((traced) => (traced ? [traced.keyHash] : []));
}

/**
 * The encoded MerkleProof from a key to the state hash.
 * @param entryOf returns the key and value for a key hash, at the height of the traced trie
 * @param trees the `stateTreeHashes` of that height's header
 * @param treeName the name of the traced trie among them
 */
export function encodeProof(
  trace: KeyTrace,
  entryOf: (keyHash: Uint8Array) => Entry,
  trees: readonly TreeHash[],
  treeName: string,
): Uint8Array {
  const rootTrie = SparseMerkleTrie.empty().advance(rootEntries(trees));
  const treeTrace = traceKey(rootTrie, rootKey(treeName));
  rootTrie.release();
  const treeEntry = { key: treeTrace.key, value: trees.find(({ name }) => name === treeName)!.root };
  const proofs = [commitmentProof(trace, entryOf), commitmentProof(treeTrace, () => treeEntry)];
  return encodeCanonical(MerkleProofSchema, { proofs });
}

function commitmentProof(
  { key, leaf, left, right }: KeyTrace,
  entryOf: (keyHash: Uint8Array) => Entry,
): MessageInitShape<typeof CommitmentProofSchema> {
  const prove = (traced: TracedLeaf) => existenceProof(traced, entryOf(traced.keyHash));
  if (leaf) return { proof: { case: 'exist', value: prove(leaf) } };
  return { proof: { case: 'nonexist', value: { key, left: left && prove(left), right: right && prove(right) } } };
}

function existenceProof(
  { keyHash, sideNodes }: TracedLeaf,
  { key, value }: Entry,
): MessageInitShape<typeof ExistenceProofSchema> {
  const path = sideNodes.map((sideNode, index) =>
    bitAt(keyHash, sideNodes.length - 1 - index) === LEFT
      ? { hash: HashOp.SHA256, prefix: Uint8Array.of(INNER_PREFIX), suffix: sideNode }
      : { hash: HashOp.SHA256, prefix: Uint8Array.of(INNER_PREFIX, ...sideNode) },
  );
  return { key, value, leaf: SMT_SPEC.leafSpec, path };
}

/** The leaf next to an absent key on one side, in the order of key hashes. */
function neighbourOf(trie: SparseMerkleTrie, key: Uint8Array, side: number): TracedLeaf | undefined {
  const keyHash = sha256(key);
  const { sideNodes, nonMembershipLeafData } = trie.prove(key);
  const occupant = nonMembershipLeafData?.subarray(1, 1 + HASH_BYTES);
  if (occupant && (compareBytes(occupant, keyHash) < 0 ? LEFT : RIGHT) === side) return closestLeaf(trie, occupant);

  const depth = sideNodes
    .toReversed()
    .findLastIndex((sideNode, at) => bitAt(keyHash, at) !== side && sideNode.some((byte) => byte !== 0));
  return depth < 0 ? undefined : closestLeaf(trie, turningPath(keyHash, depth, side));
}

/** Follows `keyHash` down to `depth`, turns to `side` there, and then keeps as close to the key as possible. */
function turningPath(keyHash: Uint8Array, depth: number, side: number): Uint8Array {
  const path = new Uint8Array(HASH_BYTES);
  for (let at = 0; at < 8 * HASH_BYTES; at++) {
    const turn = at === depth ? side : 1 - side;
    path[at >> 3]! |= (at < depth ? bitAt(keyHash, at) : turn) << (7 - (at & 7));
  }
  return path;
}

function closestLeaf(trie: SparseMerkleTrie, path: Uint8Array): TracedLeaf {
  const { closestPath, closestProof } = trie.proveClosest(path);
  return { keyHash: closestPath, sideNodes: closestProof.sideNodes };
}

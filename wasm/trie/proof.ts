import { equalBytes } from '../bytes.ts';
import { malformedProofError } from './encoding.ts';
import { bitAt, type TrieSpec } from './spec.ts';

/** A membership or non-membership proof for a key. */
export interface Proof {
  /** The sibling digests from the leaf, or the empty position, up to the root. */
  readonly sideNodes: readonly Uint8Array[];
  /** If another key's leaf occupies the position, the encoding of that leaf. */
  readonly nonMembershipLeafData: Uint8Array | null;
  /** Encoding of the lowest sibling; lets a holder of the proof delete the leaf and compute the new root. */
  readonly siblingData: Uint8Array | null;
}

/** A proof without the side nodes that are placeholders. */
export interface CompactProof {
  readonly sideNodes: readonly Uint8Array[];
  readonly nonMembershipLeafData: Uint8Array | null;
  /** Bit i (most significant first) is set where side node i is a placeholder. */
  readonly bitMask: Uint8Array;
  readonly numSideNodes: number;
  readonly siblingData: Uint8Array | null;
}

/** The statement to prove. An empty value (in a sum trie: with weight 0) means that the key is absent. */
export interface Claim {
  readonly key: Uint8Array;
  readonly value: Uint8Array | null;
  readonly weight?: bigint;
  readonly count?: bigint;
}

export function compactProof(spec: TrieSpec, proof: Proof): CompactProof {
  const sideNodes: Uint8Array[] = [];
  const bitMask = new Uint8Array(Math.ceil(proof.sideNodes.length / 8));
  for (const [i, node] of proof.sideNodes.entries()) {
    if (equalBytes(node, spec.placeholder)) (bitMask[i >> 3] as number) |= 0x80 >> (i & 7);
    else sideNodes.push(node);
  }
  return {
    sideNodes,
    nonMembershipLeafData: proof.nonMembershipLeafData,
    bitMask,
    numSideNodes: proof.sideNodes.length,
    siblingData: proof.siblingData,
  };
}

/** @throws CodedError PROOF_MALFORMED */
export function expandProof(spec: TrieSpec, compact: CompactProof): Proof {
  const { numSideNodes, bitMask } = compact;
  if (!Number.isInteger(numSideNodes) || numSideNodes < 0 || numSideNodes > spec.pathBits) {
    throw malformedProofError('its number of side nodes is out of range', { numSideNodes });
  }
  if (bitMask.length !== Math.ceil(numSideNodes / 8)) throw malformedProofError('its bit mask has the wrong length');
  const sideNodes: Uint8Array[] = [];
  let used = 0;
  for (let i = 0; i < numSideNodes; i++) {
    const node = bitAt(bitMask, i) === 1 ? spec.placeholder : compact.sideNodes[used++];
    if (node === undefined) throw malformedProofError('side nodes are missing');
    sideNodes.push(node);
  }
  if (used !== compact.sideNodes.length) throw malformedProofError('it has more side nodes than its bit mask declares');
  return { sideNodes, nonMembershipLeafData: compact.nonMembershipLeafData, siblingData: compact.siblingData };
}

import { create, equals } from '@bufbuild/protobuf';
import { HASH_BYTES } from '../../encoding/sizes.ts';
import { HashOp, LengthOp, type ProofSpec, ProofSpecSchema } from '../../gen/ibc/ics23_pb.ts';

const LEAF = { hash: HashOp.SHA256, prehashValue: HashOp.SHA256, prefix: Uint8Array.of(0) };
const INNER = {
  hash: HashOp.SHA256,
  childOrder: [0, 1],
  childSize: HASH_BYTES,
  minPrefixLength: 1,
  maxPrefixLength: 1,
};

/** Potoroo's sparse Merkle tries. */
export const SMT_SPEC = create(ProofSpecSchema, {
  leafSpec: { ...LEAF, prehashKey: HashOp.SHA256 },
  innerSpec: { ...INNER, emptyChild: new Uint8Array(HASH_BYTES) },
  maxDepth: 256,
  prehashKeyBeforeComparison: true,
});

/** A store of the Cosmos SDK. Each child is preceded by its length. */
export const IAVL_SPEC = create(ProofSpecSchema, {
  leafSpec: { ...LEAF, length: LengthOp.VAR_PROTO },
  innerSpec: { ...INNER, childSize: HASH_BYTES + 1, minPrefixLength: 4, maxPrefixLength: 12 },
});

/** The tree over the roots of a Cosmos chain's stores. */
export const TENDERMINT_SPEC = create(ProofSpecSchema, {
  leafSpec: { ...LEAF, length: LengthOp.VAR_PROTO },
  innerSpec: INNER,
});

/** The spec of a store, and the spec of the tree over all stores. */
export type ProofSpecs = readonly [ProofSpec, ProofSpec];

/** The only lists that a client may have, because a loose spec would let false proofs pass. */
export const PROOF_SPECS = {
  potoroo: [SMT_SPEC, SMT_SPEC],
  cosmos: [IAVL_SPEC, TENDERMINT_SPEC],
} as const satisfies Record<string, ProofSpecs>;

/** The entry of `PROOF_SPECS` that equals a client's list, if there is one. */
export function knownSpecs(specs: readonly ProofSpec[]): ProofSpecs | undefined {
  return Object.values(PROOF_SPECS).find(
    (known) => specs.length === known.length && specs.every((spec, i) => equals(ProofSpecSchema, spec, known[i]!)),
  );
}

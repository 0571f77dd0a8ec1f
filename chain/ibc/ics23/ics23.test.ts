import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import * as fc from '#runtime/testing/fast-check.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { compareBytes } from '../../encoding/hex.ts';
import { MerkleProofSchema } from '../../gen/ibc/commitment_pb.ts';
import { CommitmentProofSchema, ProofSpecSchema } from '../../gen/ibc/ics23_pb.ts';
import { mutations } from '../testing/mutations.ts';
import { provableState, STORE } from '../testing/provable-state.ts';
import { IAVL_SPEC, knownSpecs, PROOF_SPECS, SMT_SPEC } from './specs.ts';
import { provenRoot, verifyMembership, verifyNonMembership } from './verify.ts';

const INVALID = { code: 'IBC_PROOF_INVALID' };
const SPECS = PROOF_SPECS.potoroo;
const bytes = (text: string) => new TextEncoder().encode(text);
const stateOf = (size: number, salt = 0) =>
  provableState(
    Array.from({ length: size }, (_, i) => ({ key: bytes(`key ${salt} ${i}`), value: bytes(`value ${i}`) })),
  );

describe('ICS-23 proofs of a state trie', () => {
  it('prove every present key and every absent one, and not the opposite', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 20 }), fc.nat(), (size, salt) => {
        const { root, entries, prove } = stateOf(size, salt);
        for (const { key, value } of entries) {
          const absent = Uint8Array.of(...key, 0);
          verifyMembership(SPECS, root, [STORE, key], value, prove(key));
          verifyNonMembership(SPECS, root, [STORE, absent], prove(absent));
          assert.throws(() => verifyNonMembership(SPECS, root, [STORE, key], prove(absent)), INVALID);
          assert.throws(() => verifyMembership(SPECS, root, [STORE, absent], value, prove(key)), INVALID);
        }
      }),
      { numRuns: 15 },
    );
  });

  it('hold for one value, store, state hash and spec only', () => {
    const { root, entries, prove } = stateOf(5);
    const { key, value } = entries[0]!;
    assert.throws(() => verifyMembership(SPECS, root, [STORE, key], bytes('other'), prove(key)), INVALID);
    assert.throws(() => verifyMembership(SPECS, root, [bytes('account'), key], value, prove(key)), INVALID);
    assert.throws(() => verifyMembership(SPECS, sha256(root), [STORE, key], value, prove(key)), INVALID);
    assert.throws(() => verifyMembership(PROOF_SPECS.cosmos, root, [STORE, key], value, prove(key)), INVALID);
    assert.throws(() => verifyNonMembership(SPECS, root, [STORE, key], prove(key)), INVALID);
  });

  it('cannot hide a key between any two true leaves, or beyond any one', () => {
    const { entries, prove } = stateOf(9);
    const sorted = entries.toSorted((a, b) => compareBytes(sha256(a.key), sha256(b.key)));
    const leaves = sorted.map(({ key }) => {
      const { proof } = fromBinary(MerkleProofSchema, prove(key)).proofs[0]!;
      return proof.case === 'exist' ? proof.value : assert.fail('not a proof of presence');
    });
    for (const { key } of sorted) {
      for (const left of [undefined, ...leaves]) {
        for (const right of [undefined, ...leaves]) {
          const forged = create(CommitmentProofSchema, { proof: { case: 'nonexist', value: { key, left, right } } });
          assert.throws(() => provenRoot(SMT_SPEC, forged, key, null), INVALID);
        }
      }
    }
  });

  it('are refused after any mutation', async () => {
    const { root, entries, prove } = stateOf(12);
    const { key, value } = entries[3]!;
    await fc.assert(
      fc.property(mutations(prove(key)), (proof) => {
        assert.throws(() => verifyMembership(SPECS, root, [STORE, key], value, proof), INVALID);
      }),
      { numRuns: 300 },
    );
    // A proof of absence ignores its own key field, so a mutated one may still hold. It never hides a present key.
    await fc.assert(
      fc.property(mutations(prove(bytes('absent'))), fc.constantFrom(...entries), (proof, entry) => {
        assert.throws(() => verifyNonMembership(SPECS, root, [STORE, entry.key], proof), INVALID);
      }),
      { numRuns: 300 },
    );
  });
});

describe('IAVL steps', () => {
  const [key, value, sibling] = [bytes('k'), bytes('v'), [32, ...sha256(bytes('sibling'))]];
  const rootOf = (leafPrefix: number[], prefix: number[], suffix: number[]) => {
    const leaf = { ...IAVL_SPEC.leafSpec!, prefix: Uint8Array.from(leafPrefix) };
    const path = [{ hash: 1 as const, prefix: Uint8Array.from(prefix), suffix: Uint8Array.from(suffix) }];
    const proof = create(CommitmentProofSchema, { proof: { case: 'exist', value: { key, value, leaf, path } } });
    return provenRoot(IAVL_SPEC, proof, key, value);
  };

  it('are accepted from either child', () => {
    assert.notDeepEqual(rootOf([0, 2, 2], [2, 4, 2, 32], sibling), rootOf([0, 2, 2], [2, 4, 2, ...sibling, 32], []));
  });

  for (const [name, leaf, prefix, suffix] of [
    ['a leaf with a height', [2, 2, 2], [2, 4, 2, 32], sibling],
    ['a leaf of size 2', [0, 4, 2], [2, 4, 2, 32], sibling],
    ['a leaf with extra bytes', [0, 2, 2, 7], [2, 4, 2, 32], sibling],
    ['an inner node of height 0', [0, 2, 2], [0, 4, 2, 32], sibling],
    ['a negative version', [0, 2, 2], [2, 4, 1, 32], sibling],
    ['extra bytes before the child', [0, 2, 2], [2, 4, 2, 7, 32], sibling],
    ['extra bytes after the sibling', [0, 2, 2], [2, 4, 2, 32], [...sibling, 7]],
    ['a sibling on both sides', [0, 2, 2], [2, 4, 2, ...sibling, 32], sibling],
  ] as [string, number[], number[], number[]][]) {
    it(`are refused with ${name}`, () => assert.throws(() => rootOf(leaf, prefix, suffix), INVALID));
  }
});

describe('knownSpecs', () => {
  it('recognizes decoded specs, and refuses a changed field or another combination', () => {
    const decoded = fromBinary(ProofSpecSchema, toBinary(ProofSpecSchema, SMT_SPEC));
    assert.equal(knownSpecs([decoded, decoded]), SPECS);
    assert.equal(knownSpecs([{ ...decoded, prehashKeyBeforeComparison: false }, decoded]), undefined);
    assert.equal(knownSpecs([IAVL_SPEC, SMT_SPEC]), undefined);
    assert.equal(knownSpecs([SMT_SPEC]), undefined);
  });
});

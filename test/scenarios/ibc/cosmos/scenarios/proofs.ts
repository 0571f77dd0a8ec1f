import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { compareBytes } from '#chain/encoding/hex.ts';
import { MerkleProofSchema } from '#chain/gen/ibc/commitment_pb.ts';
import { CommitmentProofSchema } from '#chain/gen/ibc/ics23_pb.ts';
import { mutations } from '#chain/ibc/testing/mutations.ts';
import { provableState, STORE } from '#chain/ibc/testing/provable-state.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { step } from '#test/support/step.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { assertVerdicts, type Claim, falsify } from '../ics23.ts';

const SEED = Number(process.env.SEED ?? 1);
const SIZES = [...Array.from({ length: 20 }, (_, i) => i + 1), 31, 32, 33, 100, 255, 256, 257, 1_000, 10_000];
/** Of a trie's present keys, and of absent ones. The keys at both edges are added. */
const SAMPLES = 16;
const MUTATIONS_PER_PROOF = 4;

/** Go and Potoroo accept true proofs, refuse false claims, and agree on mutated ones. SEED=7 tries other keys. */
export async function testGeneratedProofs(checker: string): Promise<void> {
  const tries = SIZES.map(claimsOfTrie);
  const truths = tries.flat();
  const check = (title: string, claims: readonly Claim[], verdict?: boolean) =>
    step(`ics23/go and Potoroo ${title.replace('#', String(claims.length))}`, async () =>
      assertVerdicts(checker, claims, verdict),
    );
  await check(`accept # proofs in ${SIZES.length} tries (SEED=${SEED})`, truths, true);
  await check('refuse # false claims', tries.flatMap(falsify), false);
  await check('refuse # proofs of absence that skip a key', tries.flatMap(hideKeys), false);
  await check('agree on # mutated proofs', (await Promise.all(truths.map(mutate))).flat());
}

function byHash(a: Uint8Array, b: Uint8Array): number {
  return compareBytes(sha256(a), sha256(b));
}

/** True claims. The present keys come first, in the trie's order. */
function claimsOfTrie(size: number): Claim[] {
  const keyOf = (kind: string, index: number): Uint8Array => Buffer.from(`${kind}/${SEED}/${size}/${index}`);
  const entries = Array.from({ length: size }, (_, i) => ({
    key: keyOf('present', i),
    value: Buffer.alloc(1 + (i % 200), i),
  }));
  const { root, prove } = provableState(entries);
  const sorted = entries.toSorted((a, b) => byHash(a.key, b.key));
  const [first, last] = [sorted[0]!, sorted.at(-1)!];
  const present = [...new Set([first, ...entries.slice(0, SAMPLES), last])].sort((a, b) => byHash(a.key, b.key));

  const beyond = (edge: Uint8Array, side: number): Uint8Array => {
    for (let i = 0; ; i++) if (side * byHash(keyOf('edge', i), edge) > 0) return keyOf('edge', i);
  };
  const absent = [
    beyond(first.key, -1),
    beyond(last.key, 1),
    ...Array.from({ length: SAMPLES }, (_, i) => keyOf('absent', i)),
  ];
  const facts = [...present, ...absent.map((key) => ({ key, value: null }))];
  return facts.map(({ key, value }) => ({ root, store: STORE, key, value, proof: prove(key) }));
}

/** Claims that each present key is absent, with true proofs of the sampled keys on its two sides. */
function hideKeys(claims: readonly Claim[]): Claim[] {
  const present = claims.filter(({ value }) => value !== null);
  const levels = present.map(({ proof }) => fromBinary(MerkleProofSchema, proof).proofs);
  const leaves = levels.map(([inner]) => (inner!.proof.case === 'exist' ? inner!.proof.value : undefined));
  return present.flatMap((claim, i) => {
    const [left, right] = [leaves[i - 1], leaves[i + 1]];
    return [{ left, right }, { left }, { right }].map((neighbours) => {
      const inner = create(CommitmentProofSchema, {
        proof: { case: 'nonexist', value: { key: claim.key, ...neighbours } },
      });
      const proof = create(MerkleProofSchema, { proofs: [inner, levels[i]![1]!] });
      return { ...claim, value: null, proof: toBinary(MerkleProofSchema, proof) };
    });
  });
}

/** Mutated proofs that still decode. They are re-encoded, because Potoroo accepts only canonical bytes and Go any. */
async function mutate(claim: Claim, index: number): Promise<Claim[]> {
  const mutated = await fc.sample(mutations(claim.proof), { seed: SEED + index, numRuns: MUTATIONS_PER_PROOF });
  return mutated.flatMap((bytes) => {
    try {
      const proof = fromBinary(MerkleProofSchema, bytes, { readUnknownFields: false });
      return proof.proofs.length === 2 ? [{ ...claim, proof: toBinary(MerkleProofSchema, proof) }] : [];
    } catch {
      return [];
    }
  });
}

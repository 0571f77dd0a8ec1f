import type { Envelope } from '../../../../runtime/actor/actor.ts';
import { CodedError } from '../../../../runtime/errors.ts';
import { sha256 } from '../../../../wasm/hash/hash.ts';
import { encodeHeader } from '../../chain/blocks/block.ts';
import { equalBytes, toHex } from '../../chain/encoding/hex.ts';
import { encodeTrieProof } from '../../chain/proofs/state-proof.ts';
import { trieKeyOf } from '../../chain/state/state-values.ts';
import { readStateValue } from '../io/read-state-value.ts';
import type { ProofParts, ProofRequest } from '../protocol.ts';
import type { Store } from '../store.ts';

/**
 * A value of a recent committed state, or its absence, with the path to the root of its trie.
 * @throws PROOF_PRUNED, BLOCK_NOT_FOUND, STATE_CORRUPT
 */
export async function prove(
  { chain, database }: Store,
  { height, tree, key }: ProofRequest,
  { deadlineMs }: Envelope,
): Promise<ProofParts> {
  const { header, commitQc, voters, tries } = chain.state.provable(height);
  const trieKey = trieKeyOf(tree, key);
  // Before the await, because a concurrent commit may release these tries.
  const proof = encodeTrieProof(tries.prove(tree, trieKey));
  const digest = tries.digest(tree, trieKey);
  // Rows are never updated, so those of a committed height cannot change meanwhile.
  const value =
    digest === null ? null : await database.run(deadlineMs, (sql) => readStateValue(sql, header.height, { tree, key }));
  if (digest !== null && (value === null || !equalBytes(sha256(value), digest))) {
    const message = `The row for ${toHex(key)} in tree ${tree} does not match the state hash of block ${header.height}.`;
    throw new CodedError('STATE_CORRUPT', message, { height: header.height, tree, key: toHex(key) });
  }
  return {
    header: encodeHeader(header),
    commitQc: commitQc ?? new Uint8Array(),
    validators: [...voters.list],
    value,
    proof,
  };
}

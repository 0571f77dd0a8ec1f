import { encodeHeader } from '#chain/blocks/block.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { encodeTrieProof } from '#chain/proofs/state-proof.ts';
import { trieKeyOf } from '#chain/state/state-values.ts';
import type { Envelope } from '#runtime/actor/actor.ts';
import { CodedError } from '#runtime/errors.ts';
import { errorCode } from '#runtime/io/postgres/errors.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { readExtent, requireUnpruned } from '../io/read-chain.ts';
import { readStateValue } from '../io/read-state-value.ts';
import type { ProofParts, ProofRequest } from '../protocol.ts';
import type { Store } from '../store.ts';

/** The SQLSTATE of `require_state`. */
const SQL_HEIGHT_PRUNED = 'PT410';

/**
 * A value of a recent committed state, or its absence, with the path to the root of its trie.
 * @throws PROOF_PRUNED, BLOCK_NOT_FOUND, and the errors of `readValue`
 */
export async function prove(
  store: Store,
  { height, tree, key }: ProofRequest,
  { deadlineMs }: Envelope,
): Promise<ProofParts> {
  const { header, commitQc, voters, tries } = store.chain.state.provable(height);
  const trieKey = trieKeyOf(tree, key);
  // Before the await, because a concurrent commit may release these tries.
  const proof = encodeTrieProof(tries.prove(tree, trieKey));
  const digest = tries.digest(tree, trieKey);
  const value =
    digest === null ? null : await readValue(store, { height: header.height, tree, key }, digest, deadlineMs);
  return {
    header: encodeHeader(header),
    commitQc: commitQc ?? new Uint8Array(),
    validators: [...voters.list],
    value,
    proof,
  };
}

/** @throws STATE_CORRUPT, SNAPSHOT_RESTORING, HEIGHT_PRUNED */
async function readValue(
  store: Store,
  { height, tree, key }: ProofRequest,
  digest: Uint8Array,
  deadlineMs: number,
): Promise<Uint8Array> {
  const value = await store.database
    .run(deadlineMs, (sql) => readStateValue(sql, height, { tree, key }))
    .catch((error: unknown) => {
      if (errorCode(error) === SQL_HEIGHT_PRUNED) return null;
      throw error;
    });
  if (value !== null && equalBytes(sha256(value), digest)) return value;
  await requireStillStored(store, height, deadlineMs);
  const message = `The row for ${toHex(key)} in tree ${tree} does not match the state hash of block ${height}.`;
  throw new CodedError('STATE_CORRUPT', message, { height, tree, key: toHex(key) });
}

/** A row is not corrupt if its state has been removed since the request began. @throws SNAPSHOT_RESTORING, HEIGHT_PRUNED */
export async function requireStillStored(
  { chain, database }: Store,
  height: bigint,
  deadlineMs: number,
): Promise<void> {
  chain.requireNotRestoring();
  requireUnpruned(height, (await database.run(deadlineMs, readExtent)).stateFrom);
}

import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { ibcTrieKey } from '#chain/ibc/entries.ts';
import { type Entry, encodeProof, tracedKeyHashes } from '#chain/ibc/ics23/prove.ts';
import type { Envelope } from '#runtime/actor/actor.ts';
import { CodedError } from '#runtime/errors.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { readIbcEntriesByHash } from '../io/ibc/ibc-rows.ts';
import type { Reply, Request, Store } from '../store.ts';
import { requireStillStored } from './prove.ts';

/**
 * ICS-23 proofs of the presence or absence of keys in the trie `ibc` of a recent committed state.
 * @throws PROOF_PRUNED, BLOCK_NOT_FOUND, IBC_STATE_EMPTY, STATE_CORRUPT, SNAPSHOT_RESTORING, HEIGHT_PRUNED
 */
export async function proveIbc(
  store: Store,
  request: Request<'proveIbc'>,
  { deadlineMs }: Envelope,
): Promise<Reply<'proveIbc'>> {
  const { header, tries } = store.chain.state.provable(request.height);
  const { height, stateTreeHashes } = header;
  if (tries.size('ibc') === 0) {
    const message = `There is no IBC state at height ${height}, and ICS-23 cannot prove absence from an empty trie.`;
    throw new CodedError('IBC_STATE_EMPTY', message, { height });
  }
  // Before the await, because a concurrent commit may release these tries.
  const traces = request.keys.map((key) => tries.trace('ibc', ibcTrieKey(key)));
  const keyHashes = traces.flatMap(tracedKeyHashes);
  const digests = new Map(keyHashes.map((hash) => [toHex(hash), tries.digestByKeyHash('ibc', hash)]));
  const rows = await store.database.run(deadlineMs, (sql) => readIbcEntriesByHash(sql, keyHashes, height));
  const found = rows.map(({ key, value }) => ({ key: ibcTrieKey(key), value }));
  const entries = new Map(found.map((entry) => [toHex(sha256(entry.key)), entry]));
  for (const [hex, digest] of digests) {
    const entry = entries.get(hex);
    if (entry !== undefined && equalBytes(sha256(entry.value), digest!)) continue;
    await requireStillStored(store, height, deadlineMs);
    const message = `The row for key hash ${hex} in tree ibc does not match the state hash of block ${height}.`;
    throw new CodedError('STATE_CORRUPT', message, { height, tree: 'ibc', key: hex });
  }
  const entryOf = (keyHash: Uint8Array): Entry => entries.get(toHex(keyHash))!;
  const proofs = traces.map((trace) => ({
    value: trace.leaf === undefined ? null : entryOf(trace.leaf.keyHash).value,
    proof: encodeProof(trace, entryOf, stateTreeHashes, 'ibc'),
  }));
  return { height, proofs };
}

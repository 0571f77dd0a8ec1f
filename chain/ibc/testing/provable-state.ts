import { sha256 } from '#wasm/hash/hash.ts';
import { SparseMerkleTrie } from '#wasm/trie/trie.ts';
import { toHex } from '../../encoding/hex.ts';
import { rootKey, stateHashOf } from '../../state/state-root.ts';
import { type Entry, encodeProof, traceKey } from '../ics23/prove.ts';

export const STORE = rootKey('ibc');

/** A state whose trie `ibc` holds these entries, beside two other tries. */
export function provableState(entries: readonly Entry[]) {
  const trie = SparseMerkleTrie.empty().advance(entries);
  const byHash = new Map(entries.map((entry) => [toHex(sha256(entry.key)), entry]));
  const trees = ['account', 'ibc', 'pool'].map((name) => ({
    name,
    root: name === 'ibc' ? trie.root : sha256(rootKey(name)),
  }));
  return {
    entries,
    root: stateHashOf(trees),
    prove: (key: Uint8Array) => encodeProof(traceKey(trie, key), (hash) => byHash.get(toHex(hash))!, trees, 'ibc'),
  };
}

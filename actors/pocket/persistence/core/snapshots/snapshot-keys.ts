import { decodeSnapshotEntry, ibcTrieKey, isIbcTree } from '#chain/ibc/entries.ts';
import { decodeAccount } from '#chain/state/account.ts';
import { decodeActor } from '#chain/state/actor.ts';
import { decodeParam } from '#chain/state/params.ts';
import { isRecordTree, locateRecord } from '#chain/state/records.ts';
import { decodeSessionStart, sessionKey } from '#chain/state/relays/session-start.ts';
import { replayGroupKey } from '#chain/state/replay-group.ts';
import type { SnapshotTree } from '#chain/sync/snapshot.ts';
import { decodeTransaction, replayKey } from '#chain/transactions/transaction.ts';
import { sha3_256 } from '#wasm/hash/hash.ts';
import type { TrieEntry } from '#wasm/trie/trie.ts';

/**
 * The trie entry for a value of a snapshot chunk.
 * @throws the decoding errors of the value's format
 */
export function snapshotTrieEntry(tree: SnapshotTree, bytes: Uint8Array): TrieEntry {
  if (!isIbcTree(tree)) return { key: snapshotValueKey(tree, bytes), value: bytes };
  const { key, value } = decodeSnapshotEntry(tree, bytes);
  return { key: ibcTrieKey(key), value };
}

/** Derives the trie key of a state value from the value itself. */
function snapshotValueKey(tree: SnapshotTree, value: Uint8Array): Uint8Array {
  if (isRecordTree(tree)) return locateRecord(tree, value).key;
  switch (tree) {
    case 'account':
    case 'pool':
      return decodeAccount(value).address;
    case 'params':
      return sha3_256(new TextEncoder().encode(decodeParam(value).name));
    case 'transactions':
      return replayKey(decodeTransaction(value));
    case 'replay':
      return replayGroupKey(value);
    case 'session':
      return sessionKey(decodeSessionStart(value).height);
    default:
      return decodeActor(value).address;
  }
}

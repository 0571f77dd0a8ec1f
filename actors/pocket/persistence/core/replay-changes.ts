import { type Body, encodeBody, splitBody } from '#chain/blocks/body.ts';
import { type HashList, joinHashes } from '#chain/encoding/hash-list.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import {
  decodeReplayGroup,
  decodeReplayGroupKey,
  encodeReplayGroup,
  MAX_GROUP_KEYS,
} from '#chain/state/replay-group.ts';
import { HEIGHT_BYTES, type PackedReceipts } from '#chain/transactions/receipts.ts';
import { concatBytes, copyBytes, equalWords, type Slices, viewOf } from '#wasm/slices.ts';
import type { EntrySource, TrieEntry } from '#wasm/trie/trie.ts';
import { withReplayKey } from './history/transaction-pages.ts';
import { replayRow, type ValueRow } from './relays/value-rows.ts';
import type { ExpiredLeaves, KeyGroup, WindowEntry } from './replay-window.ts';
import type { TreeChanges } from './tries.ts';

/** Transactions that enter the replay window. */
export interface WindowAdditions {
  readonly body: Body;
  readonly receipts: Pick<PackedReceipts, 'replayKeys' | 'validUntil'>;
}

/** What a block does to the replay window. */
export interface ReplayChanges {
  /** For the window in memory. */
  readonly groups: KeyGroup[];
  /** The new leaves of the trie `replay`, for the database. */
  readonly rows: ValueRow[];
  readonly tries: TreeChanges;
}

const NO_TRANSACTIONS = splitBody(new Uint8Array());

/** From protocol version 3 on, a block adds one leaf per last valid height. Earlier leaves stay until they expire. */
export function compactChanges(blockHeight: bigint, added: WindowAdditions, expired: ExpiredLeaves): ReplayChanges {
  const rows: ValueRow[] = [];
  for (const { lastHeight, keys: all } of groupByLastHeight(added.receipts)) {
    const partBytes = MAX_GROUP_KEYS * HASH_BYTES;
    for (let part = 0; part * partBytes < all.length; part++) {
      const keys = all.subarray(part * partBytes, (part + 1) * partBytes);
      rows.push(replayRow(encodeReplayGroup({ lastHeight, blockHeight, part, keys })));
    }
  }
  const replay: TrieEntry[] = [...expired.replay.map((key) => ({ key, value: null })), ...rows];
  const transactions = new TransactionEntries(expired.transactions, new Uint8Array(), NO_TRANSACTIONS);
  return { groups: rows.map(groupOfRow), rows, tries: { replay, transactions } };
}

/** Before protocol version 3, each transaction is a leaf of the trie `transactions`. */
export function transactionChanges({ body, receipts }: WindowAdditions, expired: ExpiredLeaves | null): ReplayChanges {
  const transactions = new TransactionEntries(expired?.transactions ?? [], receipts.replayKeys, splitBody(body));
  return { groups: groupByLastHeight(receipts), rows: [], tries: { transactions } };
}

/** The group in a leaf of the trie `replay`. @throws STATE_MALFORMED */
export function groupOfRow({ key, value }: Pick<ValueRow, 'key' | 'value'>): KeyGroup {
  const { lastHeight, keys } = decodeReplayGroup(value);
  return { lastHeight, keys, leaf: new Uint8Array(key) };
}

/** The value of a leaf of the trie `replay`, from the transactions of its block. */
export function deriveReplayValue(key: Uint8Array, body: readonly Omit<WindowEntry, 'replayKey'>[]): Uint8Array {
  const group = decodeReplayGroupKey(key);
  const members = body
    .filter(({ validUntilHeight }) => validUntilHeight === group.lastHeight)
    .slice(group.part * MAX_GROUP_KEYS, (group.part + 1) * MAX_GROUP_KEYS);
  return encodeReplayGroup({ ...group, keys: joinHashes(members.map((one) => withReplayKey(one).replayKey)) });
}

/** Packs stored transactions as a block carries them. */
export function packWindowEntries(entries: readonly WindowEntry[]): WindowAdditions {
  const validUntil = new Uint8Array(entries.length * HEIGHT_BYTES);
  const heights = viewOf(validUntil);
  for (const [index, entry] of entries.entries()) heights.setBigInt64(index * HEIGHT_BYTES, entry.validUntilHeight);
  const replayKeys = joinHashes(entries.map(({ replayKey }) => replayKey));
  return { body: encodeBody(entries.map(({ bytes }) => bytes)), receipts: { replayKeys, validUntil } };
}

/** The keys of each group keep their order. */
function groupByLastHeight({ replayKeys, validUntil }: WindowAdditions['receipts']): KeyGroup[] {
  const heights = viewOf(validUntil);
  const count = validUntil.length / HEIGHT_BYTES;
  const runs = new Map<bigint, HashList[]>();
  for (let first = 0, end = 1; end <= count; end++) {
    // Neighbours mostly have the same height, and reading a bigint allocates.
    if (end < count && equalWords(heights, first * HEIGHT_BYTES, heights, end * HEIGHT_BYTES, HEIGHT_BYTES)) continue;
    const lastHeight = heights.getBigUint64(first * HEIGHT_BYTES);
    if (!runs.has(lastHeight)) runs.set(lastHeight, []);
    runs.get(lastHeight)!.push(replayKeys.subarray(first * HASH_BYTES, end * HASH_BYTES));
    first = end;
  }
  return Array.from(runs, ([lastHeight, parts]) => ({ lastHeight, keys: concatBytes(parts), leaf: null }));
}

/** The changes to the trie `transactions`: the deletions, then replay key -> transaction. */
class TransactionEntries implements EntrySource {
  readonly length: number;
  readonly keyBytes = HASH_BYTES;
  /** Measured, because room for the largest possible transaction would leave each batch one entry. */
  readonly maxValueBytes: number;
  readonly #keys: HashList;
  readonly #deletions: number;
  readonly #transactions: Slices;

  constructor(expired: readonly HashList[], added: HashList, transactions: Slices) {
    this.#keys = Buffer.concat([...expired, added]);
    this.length = this.#keys.length / HASH_BYTES;
    this.#deletions = this.length - transactions.starts.length;
    this.#transactions = transactions;
    this.maxValueBytes = longestSlice(transactions);
  }

  writeKey(index: number, target: Uint8Array, at: number): void {
    copyBytes(this.#keys, index * HASH_BYTES, (index + 1) * HASH_BYTES, target, at);
  }

  writeValue(index: number, target: Uint8Array, at: number): number {
    const added = index - this.#deletions;
    if (added < 0) return at;
    const { bytes, starts, ends } = this.#transactions;
    return copyBytes(bytes, starts[added]!, ends[added]!, target, at);
  }
}

function longestSlice({ starts, ends }: Slices): number {
  let longest = 0;
  for (let index = 0; index < starts.length; index++) longest = Math.max(longest, ends[index]! - starts[index]!);
  return longest;
}

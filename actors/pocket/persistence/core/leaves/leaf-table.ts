import type { KeyTable } from '#wasm/key-table.ts';
import type { TrieChanges } from '#wasm/trie/trie.ts';
import type { EntrySet } from './entry-set.ts';

/** The tries that can have millions of leaves, and whose values are all in memory. */
export const TABLE_TREES = ['account', 'delegator'] as const;
export type TableTree = (typeof TABLE_TREES)[number];
export type LeafTables = Readonly<Record<TableTree, LeafTable>>;

/** The keys and values of a trie. An address never loses its entry, so a table can be read in steps while it changes. */
export interface LeafTable {
  /** Only the table adds to them. */
  readonly addresses: KeyTable;
  /** The entries that may differ from the trie's cache. A block adds those that it writes. */
  readonly changed: EntrySet;
  /** The number of entries that have a value. */
  readonly size: number;
  /** The total length of the values. */
  readonly bytes: number;
  /** Fills a new table from the `LeafRows` of its cache, which it copies. Only an entry without a value is left in `changed`. */
  loadCached(rows: Uint8Array): void;
  /** 0 if the entry has no value. */
  valueBytes(entry: number): number;
  copyValue(entry: number, target: DataView, at: number): void;
  /** True if `source` has the entry's value at `at`. It must have `valueBytes` bytes there. */
  hasValue(entry: number, source: DataView, at: number): boolean;
  trieEntries(entries: Uint32Array): TrieChanges;
}

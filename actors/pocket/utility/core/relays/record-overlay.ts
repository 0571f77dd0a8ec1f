import { fromHex, toHex } from '../../../chain/encoding/hex.ts';
import { RECORD_KINDS, type RecordKind, type RecordTree, type RecordTypes } from '../../../chain/state/records.ts';
import { recordBytes } from '../../../chain/state/state-size.ts';
import type { ValueChange } from '../../../persistence/protocol.ts';
import { type WriteJournal, writeEntry } from '../growth/write-journal.ts';

/** A block's changes to the records of one trie, overlaid on those that it read. Keyed by hex key. */
export class RecordOverlay<T extends RecordTree> {
  readonly #tree: T;
  readonly #kind: RecordKind<RecordTypes[T]>;
  readonly #parent: ReadonlyMap<string, RecordTypes[T]>;
  readonly #now: Map<string, RecordTypes[T]>;
  readonly #written = new Set<string>();
  readonly #journal: WriteJournal | undefined;

  constructor(tree: T, parent: readonly RecordTypes[T][], journal?: WriteJournal) {
    this.#journal = journal;
    this.#tree = tree;
    this.#kind = RECORD_KINDS[tree];
    this.#parent = new Map(parent.map((record) => [this.#keyOf(record), record]));
    this.#now = new Map(this.#parent);
  }

  /** The number of records that the block has added, less those that it has removed. */
  get growth(): number {
    return this.#now.size - this.#parent.size;
  }

  get(key: string): RecordTypes[T] | undefined {
    return this.#now.get(key);
  }

  /** As it was before the block. */
  before(key: string): RecordTypes[T] | undefined {
    return this.#parent.get(key);
  }

  /** Ordered by key, so that all nodes iterate in the same order. */
  list(): RecordTypes[T][] {
    return [...this.#now].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, record]) => record);
  }

  put(record: RecordTypes[T]): void {
    const entries = { values: this.#now, written: this.#written };
    writeEntry(this.#journal, entries, [this.#keyOf(record), record], (one) => recordBytes(this.#tree, one));
  }

  remove(record: RecordTypes[T]): void {
    this.removeKey(this.#keyOf(record));
  }

  /** The record need not have been read, so the bytes that it frees do not offset the message's growth. */
  removeKey(key: string): void {
    writeEntry(this.#journal, { values: this.#now, written: this.#written }, [key, undefined], () => 0);
  }

  /** The written and the removed records, ordered by key. @param finish maps a written record to the value to store */
  changes(
    finish: (record: RecordTypes[T], before: RecordTypes[T] | undefined) => RecordTypes[T] = (record) => record,
  ): ValueChange[] {
    return [...this.#written].sort().map((key) => {
      const record = this.#now.get(key);
      const value = record === undefined ? null : this.#kind.encode(finish(record, this.#parent.get(key)));
      return { tree: this.#tree, key: fromHex(key), value };
    });
  }

  #keyOf(record: RecordTypes[T]): string {
    return toHex(this.#kind.key(record));
  }
}

/** Removes and returns the claims or reports that settle at the end of this height, ordered by key. */
export function takeDue<T extends 'claim' | 'report'>(records: RecordOverlay<T>, height: bigint): RecordTypes[T][] {
  const due = records.list().filter(({ settleHeight }) => settleHeight <= height);
  for (const record of due) records.remove(record);
  return due;
}

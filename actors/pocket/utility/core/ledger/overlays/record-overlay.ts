import type { ValueChange } from '#actors/pocket/persistence/protocol.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { RECORD_KINDS, type RecordKind, type RecordTree, type RecordTypes } from '#chain/state/records.ts';
import { recordBytes } from '#chain/state/state-size.ts';
import { Overlay, type ReadKeys } from './overlay.ts';
import type { UndoLog } from './undo-log.ts';

/** A block's changes to the records of one trie, overlaid on those that it read. Keyed by hex key. */
export class RecordOverlay<T extends RecordTree> extends Overlay<RecordTypes[T]> {
  readonly #tree: T;
  readonly #kind: RecordKind<RecordTypes[T]>;

  constructor(tree: T, parent: readonly RecordTypes[T][], read: ReadKeys, undoLog?: UndoLog) {
    const kind = RECORD_KINDS[tree];
    super(tree, new Map(parent.map((record) => [toHex(kind.key(record)), record])), read, undoLog);
    this.#tree = tree;
    this.#kind = kind;
  }

  /** The key need not have been read, because a new proposal's ID is known only when the message runs. */
  put(record: RecordTypes[T], key = this.#keyOf(record)): void {
    this.write(key, record, (one) => recordBytes(this.#tree, one));
  }

  remove(record: RecordTypes[T]): void {
    this.removeKey(this.#keyOf(record));
  }

  /** The record need not have been read, so the bytes that it frees do not offset the message's growth. */
  removeKey(key: string): void {
    this.write(key, undefined, () => 0);
  }

  /** The written and the removed records, ordered by key. @param finish maps a written record to the value to store */
  changes(
    finish: (record: RecordTypes[T], before: RecordTypes[T] | undefined) => RecordTypes[T] = (record) => record,
  ): ValueChange[] {
    return this.writes().map(({ key, before, now }) => {
      const record = now && finish(now, before);
      const value = record === undefined ? null : this.#kind.encode(record);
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

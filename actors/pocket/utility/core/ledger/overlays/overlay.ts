import { CodedError, INTERNAL_ERROR } from '#runtime/errors.ts';
import { type UndoLog, writeEntry } from './undo-log.ts';

/** The hex keys that were looked up in the parent's state. One that has no value there is known to be absent. */
export type ReadKeys = Pick<ReadonlySet<string>, 'has'>;

/** For a part of the state that was read whole. */
export const ALL_KEYS: ReadKeys = { has: () => true };

/**
 * A bug: a handler uses state that its message does not declare. It has no result code and does not make the block
 * invalid. Treating the value as absent would overwrite it, and so create or destroy funds.
 */
export function missedRead(what: string): CodedError {
  return new CodedError(INTERNAL_ERROR, `The ledger needs state that was not read: ${what}.`);
}

/** A block's changes to the values of one trie, overlaid on those that it read. Keyed by hex key. */
export abstract class Overlay<V> {
  readonly #name: string;
  readonly #parent: ReadonlyMap<string, V>;
  readonly #read: ReadKeys;
  readonly #now: Map<string, V>;
  readonly #written = new Set<string>();
  protected readonly undoLog: UndoLog | undefined;

  /** @param name of a value, for errors */
  constructor(name: string, parent: ReadonlyMap<string, V>, read: ReadKeys, undoLog?: UndoLog) {
    this.#name = name;
    this.#parent = parent;
    this.#read = read;
    this.#now = new Map(parent);
    this.undoLog = undoLog;
  }

  /** The number of values that the block has added, less those that it has removed. */
  get growth(): number {
    return this.#now.size - this.#parent.size;
  }

  /** @throws INTERNAL_ERROR if the key was neither read nor written */
  get(key: string): V | undefined {
    return this.#written.has(key) ? this.#now.get(key) : this.before(key);
  }

  /** As it was before the block. @throws INTERNAL_ERROR if the key was not read */
  before(key: string): V | undefined {
    const value = this.#parent.get(key);
    if (value === undefined && !this.#read.has(key)) throw missedRead(`${this.#name} ${key}`);
    return value;
  }

  /** The values that were read or written. Ordered by key, so that all nodes iterate in the same order. */
  list(): V[] {
    return [...this.#now].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, value]) => value);
  }

  protected write(key: string, value: V | undefined, bytesOf: (value: V | undefined) => number): void {
    writeEntry(this.undoLog, { values: this.#now, written: this.#written }, [key, value], bytesOf);
  }

  /** Ordered by key. `now` is undefined for a removal. */
  protected writes(): { key: string; before: V | undefined; now: V | undefined }[] {
    return [...this.#written].sort().map((key) => ({ key, before: this.#parent.get(key), now: this.#now.get(key) }));
  }
}

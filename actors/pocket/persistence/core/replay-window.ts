import type { TrieEntry } from '../../../../wasm/trie/trie.ts';
import { type HashList, hashAt, joinHashes } from '../../chain/encoding/hash-list.ts';
import { HASH_BYTES } from '../../chain/encoding/sizes.ts';

/** A committed or staged transaction, as the replay window needs it. */
export interface WindowEntry {
  readonly replayKey: Uint8Array;
  /** Last height at which it may be committed; 0: unbound, remembered for ever. */
  readonly validUntilHeight: bigint;
  readonly bytes: Uint8Array;
}

/**
 * When the committed transactions leave the trie `transactions`. The state of height h holds those with
 * `validUntilHeight >= h`, and the unbound ones; so block h removes those whose last height was h - 1.
 */
export class ReplayWindow {
  /**
   * The keys that each block brought, one after the other in a piece of their own: each is a view into the message that
   * it came with, and would keep all of it in memory for as long.
   */
  readonly #byLastHeight = new Map<bigint, HashList[]>();

  /** Takes what a block at `height` brought. */
  add(height: bigint, entries: readonly WindowEntry[]): void {
    const added = new Map<bigint, Uint8Array[]>();
    for (const entry of entries) {
      if (entry.validUntilHeight !== 0n && isInWindow(entry, height)) {
        push(added, entry.validUntilHeight, entry.replayKey);
      }
    }
    for (const [last, keys] of added) push(this.#byLastHeight, last, joinHashes(keys));
  }

  /** Keys whose last height this was. */
  lastAt(height: bigint): readonly Uint8Array[] {
    const keys: Uint8Array[] = [];
    for (const piece of this.#byLastHeight.get(height) ?? []) {
      for (let place = 0; place < piece.length / HASH_BYTES; place++) keys.push(hashAt(piece, place));
    }
    return keys;
  }

  /** Forgets what block `height` removed. */
  advance(height: bigint): void {
    this.#byLastHeight.delete(height - 1n);
  }
}

function push(lists: Map<bigint, Uint8Array[]>, last: bigint, bytes: Uint8Array): void {
  const list = lists.get(last);
  if (list === undefined) lists.set(last, [bytes]);
  else list.push(bytes);
}

/** True if the state of `height` remembers the transaction. */
export function isInWindow({ validUntilHeight }: Pick<WindowEntry, 'validUntilHeight'>, height: bigint): boolean {
  return validUntilHeight === 0n || validUntilHeight >= height;
}

/** What block `height` changes in the trie `transactions`. */
export function windowEntries(
  height: bigint,
  expired: readonly Uint8Array[],
  added: readonly WindowEntry[],
): TrieEntry[] {
  const entries: TrieEntry[] = [];
  for (const key of expired) entries.push({ key, value: null });
  for (const entry of added) if (isInWindow(entry, height)) entries.push({ key: entry.replayKey, value: entry.bytes });
  return entries;
}

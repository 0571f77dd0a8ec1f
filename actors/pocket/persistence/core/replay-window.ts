import type { TrieEntry } from '../../../../wasm/trie/trie.ts';
import { type HashList, hashAt, joinHashes } from '../../chain/encoding/hash-list.ts';
import { HASH_BYTES } from '../../chain/encoding/sizes.ts';

/** A committed or staged transaction, as the replay window needs it. */
export interface WindowEntry {
  readonly replayKey: Uint8Array;
  /** The last height at which it can be committed. 0 means unbound: it stays in the window forever. */
  readonly validUntilHeight: bigint;
  readonly bytes: Uint8Array;
}

/**
 * Tracks when committed transactions leave the `transactions` trie. The state at height h holds the unbound ones and
 * those with `validUntilHeight >= h`, so block h removes those whose last height was h - 1.
 */
export class ReplayWindow {
  /** Each block's keys are copied into one buffer. As views, they would keep the whole original message in memory. */
  readonly #byLastHeight = new Map<bigint, HashList[]>();

  /** Adds the transactions of the block at `height`. */
  add(height: bigint, entries: readonly WindowEntry[]): void {
    const added = new Map<bigint, Uint8Array[]>();
    for (const entry of entries) {
      if (entry.validUntilHeight !== 0n && isInWindow(entry, height)) {
        push(added, entry.validUntilHeight, entry.replayKey);
      }
    }
    for (const [last, keys] of added) push(this.#byLastHeight, last, joinHashes(keys));
  }

  /** The keys whose last valid height is `height`. */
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

/** True if the transaction is in the replay window at `height`. */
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

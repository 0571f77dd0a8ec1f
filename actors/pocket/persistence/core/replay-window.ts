import { ABSENT, fitted, KeyTable } from '../../../../wasm/key-table.ts';
import type { HashList } from '../../chain/encoding/hash-list.ts';
import { HASH_BYTES } from '../../chain/encoding/sizes.ts';

/** A transaction in the trie `transactions`, which holds those committed before protocol version 3. */
export interface WindowEntry {
  readonly replayKey: Uint8Array;
  /** The last height at which it can be committed. 0 means unbound: it stays in the window forever. */
  readonly validUntilHeight: bigint;
  readonly bytes: Uint8Array;
}

/** Replay keys that enter and leave the window together. */
export interface KeyGroup {
  /** 0 means unbound. */
  readonly lastHeight: bigint;
  readonly keys: HashList;
  /** The key of the group's leaf in the trie `replay`. Null if each key has its own leaf in the trie `transactions`. */
  readonly leaf: Uint8Array | null;
}

/** The leaves that a block removes from the two tries of the window. */
export interface ExpiredLeaves {
  readonly replay: Uint8Array[];
  readonly transactions: HashList[];
}

/**
 * The replay keys of committed transactions, at about 60 bytes each. The state at height h holds the unbound ones and
 * those with a last height >= h, so block h removes those whose last height was h - 1.
 */
export class ReplayWindow {
  readonly #keys = new KeyTable(HASH_BYTES);
  /** By entry number. Infinity for an unbound key. */
  #lastHeights = new Float64Array();
  readonly #byLastHeight = new Map<bigint, { entries: Int32Array; leaf: Uint8Array | null }[]>();
  #unbound = 0;

  /** The number of keys that never expire. */
  get unbound(): number {
    return this.#unbound;
  }

  get size(): number {
    return this.#keys.size;
  }

  /** Copies the keys of the group. None of them may be in the window. */
  add({ lastHeight, keys, leaf }: KeyGroup): void {
    const entries = new Int32Array(keys.length / HASH_BYTES);
    for (let index = 0; index < entries.length; index++) entries[index] = this.#keys.add(keys, index * HASH_BYTES);
    this.#lastHeights = fitted(this.#lastHeights, this.#keys.capacity);
    const last = lastHeight === 0n ? Number.POSITIVE_INFINITY : Number(lastHeight);
    for (let index = 0; index < entries.length; index++) this.#lastHeights[entries[index]!] = last;
    if (lastHeight === 0n) {
      this.#unbound += entries.length;
      return;
    }
    const groups = this.#byLastHeight.get(lastHeight);
    if (groups === undefined) this.#byLastHeight.set(lastHeight, [{ entries, leaf }]);
    else groups.push({ entries, leaf });
  }

  /** True if the key at `index` is here and has not expired in the state at `height`, which may be above the tip. */
  has(keys: HashList, index: number, height: number): boolean {
    const entry = this.#keys.find(keys, index * HASH_BYTES);
    return entry !== ABSENT && this.#lastHeights[entry]! >= height;
  }

  /** @param staged the groups of the block's ancestors that are not committed yet */
  expiredBy(height: bigint, staged: readonly KeyGroup[] = []): ExpiredLeaves {
    const expired: ExpiredLeaves = { replay: [], transactions: [] };
    for (const { entries, leaf } of this.#byLastHeight.get(height - 1n) ?? []) {
      if (leaf !== null) expired.replay.push(leaf);
      else expired.transactions.push(this.#keysOf(entries));
    }
    for (const { lastHeight, keys, leaf } of staged) {
      if (lastHeight !== height - 1n) continue;
      if (leaf !== null) expired.replay.push(leaf);
      else expired.transactions.push(keys);
    }
    return expired;
  }

  /** Forgets what block `height` removed. */
  advance(height: bigint): void {
    for (const { entries } of this.#byLastHeight.get(height - 1n) ?? []) {
      for (let index = 0; index < entries.length; index++) this.#keys.deleteEntry(entries[index]!);
    }
    this.#byLastHeight.delete(height - 1n);
  }

  #keysOf(entries: Int32Array): HashList {
    const keys = new Uint8Array(entries.length * HASH_BYTES);
    for (let index = 0; index < entries.length; index++) this.#keys.copyKey(entries[index]!, keys, index * HASH_BYTES);
    return keys;
  }
}

/** True if the transaction is in the replay window at `height`. */
export function isInWindow({ validUntilHeight }: Pick<WindowEntry, 'validUntilHeight'>, height: bigint): boolean {
  return validUntilHeight === 0n || validUntilHeight >= height;
}

import type { HashList } from '#chain/encoding/hash-list.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import { ExpiringHashSet } from '#wasm/expiring-hash-set.ts';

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

/** With ten million keys, rebuilding one shard takes about a millisecond. */
const SHARDS = 256;

/**
 * The replay keys of committed transactions, as fingerprints. The state at height h holds the unbound ones and those
 * with a last height >= h, so block h removes those whose last height was h - 1. Whole keys are kept only where that
 * block must name them, which is in the trie `transactions`.
 *
 * The tries hash the whole keys, so no state hash depends on a fingerprint. With ten million keys, a new transaction is
 * mistaken for a replay with probability 2^-80. The node would then refuse its block until a restart draws another
 * secret.
 */
export class ReplayWindow {
  readonly #keys: ExpiringHashSet;
  readonly #byLastHeight = new Map<bigint, ExpiredLeaves & { count: number }>();
  #size = 0;
  #unbound = 0;

  constructor(shards = SHARDS) {
    this.#keys = new ExpiringHashSet(shards);
  }

  /** The number of keys that never expire. */
  get unbound(): number {
    return this.#unbound;
  }

  get size(): number {
    return this.#size;
  }

  /** None of the keys may be in the window. */
  add(group: KeyGroup): void {
    const { lastHeight, keys } = group;
    const count = keys.length / HASH_BYTES;
    this.#keys.add(keys, lastHeight === 0n ? Number.POSITIVE_INFINITY : Number(lastHeight));
    this.#size += count;
    if (lastHeight === 0n) {
      this.#unbound += count;
      return;
    }
    const expiring = this.#byLastHeight.get(lastHeight) ?? { replay: [], transactions: [], count: 0 };
    expiring.count += count;
    addLeaves(expiring, group);
    this.#byLastHeight.set(lastHeight, expiring);
  }

  /** The indexes of the keys that are here and have not expired in the state at `height`, which may be above the tip. */
  findAll(keys: HashList, height: number): number[] {
    return this.#keys.findAll(keys, height);
  }

  /** @param staged the groups of the block's ancestors that are not committed yet */
  expiredBy(height: bigint, staged: readonly KeyGroup[] = []): ExpiredLeaves {
    const { replay = [], transactions = [] } = this.#byLastHeight.get(height - 1n) ?? {};
    const expired: ExpiredLeaves = { replay: [...replay], transactions: [...transactions] };
    for (const group of staged) if (group.lastHeight === height - 1n) addLeaves(expired, group);
    return expired;
  }

  /** Forgets what block `height` removed. */
  advance(height: bigint): void {
    this.#keys.advance(Number(height));
    this.#size -= this.#byLastHeight.get(height - 1n)?.count ?? 0;
    this.#byLastHeight.delete(height - 1n);
  }
}

function addLeaves({ replay, transactions }: ExpiredLeaves, { keys, leaf }: KeyGroup): void {
  if (leaf !== null) replay.push(leaf);
  else transactions.push(keys);
}

/** True if the transaction is in the replay window at `height`. */
export function isInWindow({ validUntilHeight }: Pick<WindowEntry, 'validUntilHeight'>, height: bigint): boolean {
  return validUntilHeight === 0n || validUntilHeight >= height;
}

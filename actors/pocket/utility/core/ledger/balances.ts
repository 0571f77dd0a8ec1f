import type { AccountRow } from '#actors/pocket/persistence/protocol.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { ALL_KEYS, missedRead, type ReadKeys } from './overlays/overlay.ts';

/** Balances during a block, by hex address. */
export interface Funds {
  get(address: string): bigint;
  add(address: string, amount: bigint): void;
}

export interface Accounts extends Funds {
  /** True if the parent's state has the account, or the block has paid it. */
  exists(address: string): boolean;
  setExists(address: string, exists: boolean): void;
}

/** A block's changes to a few balances, overlaid on the parent's state. */
export class Balances implements Accounts {
  readonly #parent: ReadonlyMap<string, bigint>;
  readonly #read: ReadKeys;
  readonly #written = new Map<string, bigint>();
  readonly #created = new Set<string>();

  constructor(parent: ReadonlyMap<string, bigint>, read = ALL_KEYS) {
    this.#parent = parent;
    this.#read = read;
  }

  get(address: string): bigint {
    if (!this.#read.has(address)) throw missedRead(`the balance of ${address}`);
    return this.#written.get(address) ?? this.#parent.get(address) ?? 0n;
  }

  add(address: string, amount: bigint): void {
    this.#written.set(address, this.get(address) + amount);
  }

  exists(address: string): boolean {
    return this.#parent.has(address) || this.#created.has(address);
  }

  setExists(address: string, exists: boolean): void {
    if (exists) this.#created.add(address);
    else this.#created.delete(address);
  }

  /** The balances that differ from the parent's, by ascending address. */
  changes(): AccountRow[] {
    return [...this.#written]
      .filter(([address, amount]) => amount !== (this.#parent.get(address) ?? 0n))
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([address, amount]) => ({ address: fromHex(address), amount }));
  }
}

import type { Genesis } from '#actors/byron/chain/genesis.ts';
import { latin1 } from '#actors/byron/chain/hashes.ts';

/** An unspent output. */
export interface UtxoEntry {
  readonly address: Uint8Array;
  readonly lovelace: bigint;
}

/**
 * The outputs of a transaction that is not in its shortest form, as its original bytes name them. Spending them under
 * that name is a deviation.
 */
export interface Alias {
  readonly originalId: Uint8Array;
  /** The id in the UTxO set. */
  readonly id: Uint8Array;
  readonly addresses: readonly Uint8Array[];
}

/** Only the newest are kept. No node's mempool admits such a transaction, so a chain normally has none. */
export const ALIASES_KEPT = 1_024;

/** Encodes a transaction id and an output index as a map key. */
export function utxoKey(transaction: Uint8Array, index: number): string {
  return latin1(transaction) + String.fromCharCode(index);
}

/** Decodes such a key. */
export function parseUtxoKey(key: string): { transaction: Uint8Array; index: number } {
  return {
    transaction: new Uint8Array(Buffer.from(key.slice(0, -1), 'latin1')),
    index: key.charCodeAt(key.length - 1),
  };
}

export function genesisUtxo({ entries }: Genesis): Map<string, UtxoEntry> {
  return new Map(entries.map(({ transaction, address, lovelace }) => [utxoKey(transaction, 0), { address, lovelace }]));
}

/** One block's changes to the UTxO set. They are committed only if the whole block is valid. */
export class UtxoDiff {
  readonly #before: Map<string, UtxoEntry>;
  /** `undefined` marks a spent output. */
  readonly #changes = new Map<string, UtxoEntry | undefined>();

  constructor(before: Map<string, UtxoEntry>) {
    this.#before = before;
  }

  get(key: string): UtxoEntry | undefined {
    return this.#changes.has(key) ? this.#changes.get(key) : this.#before.get(key);
  }

  spend(key: string): void {
    this.#changes.set(key, undefined);
  }

  add(key: string, entry: UtxoEntry): void {
    this.#changes.set(key, entry);
  }

  /** Applies the changes and returns their undo data. */
  commit(): UtxoUndo {
    if (this.#changes.size === 0) return NOTHING;
    const former = new Map([...this.#changes.keys()].map((key) => [key, this.#before.get(key)]));
    restoreUtxo(this.#before, this.#changes);
    return former;
  }
}

/** The previous values of the outputs that a block changed. `undefined` marks one that did not exist. */
export type UtxoUndo = ReadonlyMap<string, UtxoEntry | undefined>;

const NOTHING: UtxoUndo = new Map();

export function restoreUtxo(outputs: Map<string, UtxoEntry>, former: UtxoUndo): void {
  for (const [key, entry] of former) {
    if (entry === undefined) outputs.delete(key);
    else outputs.set(key, entry);
  }
}

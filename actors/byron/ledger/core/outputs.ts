import type { Genesis } from '../../chain/genesis.ts';
import { latin1 } from '../../chain/hashes.ts';

/** An unspent output. */
export interface Entry {
  readonly address: Uint8Array;
  readonly lovelace: bigint;
}

/** Encodes a transaction id and an output index as a map key. */
export function outputKey(transaction: Uint8Array, index: number): string {
  return latin1(transaction) + String.fromCharCode(index);
}

/** Decodes such a key. */
export function outputOf(key: string): { transaction: Uint8Array; index: number } {
  return {
    transaction: new Uint8Array(Buffer.from(key.slice(0, -1), 'latin1')),
    index: key.charCodeAt(key.length - 1),
  };
}

export function genesisOutputs({ entries }: Genesis): Map<string, Entry> {
  return new Map(
    entries.map(({ transaction, address, lovelace }) => [outputKey(transaction, 0), { address, lovelace }]),
  );
}

/** One block's changes to the UTxO set. They are committed only if the whole block is valid. */
export class OutputChanges {
  readonly #before: Map<string, Entry>;
  /** `undefined` marks a spent output. */
  readonly #changes = new Map<string, Entry | undefined>();

  constructor(before: Map<string, Entry>) {
    this.#before = before;
  }

  get(key: string): Entry | undefined {
    return this.#changes.has(key) ? this.#changes.get(key) : this.#before.get(key);
  }

  spend(key: string): void {
    this.#changes.set(key, undefined);
  }

  add(key: string, entry: Entry): void {
    this.#changes.set(key, entry);
  }

  /** Applies the changes and returns their undo data. */
  commit(): FormerOutputs {
    if (this.#changes.size === 0) return NOTHING;
    const former = new Map([...this.#changes.keys()].map((key) => [key, this.#before.get(key)]));
    restore(this.#before, this.#changes);
    return former;
  }
}

/** The previous values of the outputs that a block changed. `undefined` marks one that did not exist. */
export type FormerOutputs = ReadonlyMap<string, Entry | undefined>;

const NOTHING: FormerOutputs = new Map();

export function restore(outputs: Map<string, Entry>, former: FormerOutputs): void {
  for (const [key, entry] of former) {
    if (entry === undefined) outputs.delete(key);
    else outputs.set(key, entry);
  }
}

import { fitted } from '#wasm/key-table.ts';

/** A set of entry numbers of a `KeyTable`, at one byte for each entry. */
export class EntrySet {
  #flags: Uint8Array = new Uint8Array();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  has(entry: number): boolean {
    return entry < this.#flags.length && this.#flags[entry] === 1;
  }

  add(entry: number): void {
    if (entry >= this.#flags.length) this.#flags = fitted(this.#flags, 2 * (entry + 32));
    this.#size += 1 - this.#flags[entry]!;
    this.#flags[entry] = 1;
  }

  delete(entry: number): void {
    if (!this.has(entry)) return;
    this.#flags[entry] = 0;
    this.#size--;
  }

  /** Makes it the set of all entries below `count`. */
  fill(count: number): void {
    this.#flags = new Uint8Array(count).fill(1);
    this.#size = count;
  }

  clear(): void {
    this.#flags.fill(0);
    this.#size = 0;
  }

  /** In ascending order. */
  toArray(): Uint32Array {
    const entries = new Uint32Array(this.#size);
    for (let entry = 0, at = 0; at < entries.length; entry++) if (this.#flags[entry] === 1) entries[at++] = entry;
    return entries;
  }
}

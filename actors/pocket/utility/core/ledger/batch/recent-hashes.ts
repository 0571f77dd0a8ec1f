import type { HashList } from '#chain/encoding/hash-list.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import { copyWords, equalWords, viewOf } from '#wasm/slices.ts';

const BITS = 15;
/** More than three of the largest blocks, in 1.5 MB. */
export const KEPT_HASHES = 2 ** BITS;
const HASHED_WORDS = 3;

/**
 * The last KEPT_HASHES digests, which this node has computed itself. They are numbered from 1 and written to a ring.
 * Each links to the previous one of its bucket, so nothing is ever deleted: a search ends at one that was overwritten.
 */
export class RecentHashes {
  readonly #ring = viewOf(new Uint8Array(KEPT_HASHES * HASH_BYTES));
  readonly #previous = new Float64Array(KEPT_HASHES);
  /** By bucket. */
  readonly #newest = new Float64Array(KEPT_HASHES);
  /** Secret, so that nobody can aim at a bucket. They affect only speed. */
  readonly #factors = crypto.getRandomValues(new Int32Array(HASHED_WORDS));
  #count = 0;
  #list: HashList = new Uint8Array();
  #view = viewOf(this.#list);

  has(list: HashList, index: number): boolean {
    const view = this.#viewOf(list);
    const overwritten = Math.max(0, this.#count - KEPT_HASHES);
    for (let number = this.#newest[this.#bucketOf(view, index)]!; number > overwritten;) {
      const slot = number & (KEPT_HASHES - 1);
      if (equalWords(this.#ring, slot * HASH_BYTES, view, index * HASH_BYTES, HASH_BYTES)) return true;
      number = this.#previous[slot]!;
    }
    return false;
  }

  add(list: HashList, index: number): void {
    const view = this.#viewOf(list);
    const bucket = this.#bucketOf(view, index);
    const slot = ++this.#count & (KEPT_HASHES - 1);
    copyWords(view, index * HASH_BYTES, this.#ring, slot * HASH_BYTES, HASH_BYTES);
    this.#previous[slot] = this.#newest[bucket]!;
    this.#newest[bucket] = this.#count;
  }

  #bucketOf(view: DataView, index: number): number {
    let sum = 0;
    for (let word = 0; word < HASHED_WORDS; word++) {
      sum += Math.imul(view.getInt32(index * HASH_BYTES + 4 * word), this.#factors[word]!);
    }
    return sum >>> (32 - BITS);
  }

  #viewOf(list: HashList): DataView {
    if (list !== this.#list) [this.#list, this.#view] = [list, viewOf(list)];
    return this.#view;
  }
}

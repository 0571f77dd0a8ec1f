import type { HashList } from '#chain/encoding/hash-list.ts';
import { HASH_BYTES } from '#chain/encoding/sizes.ts';
import { copyWords, equalWords, viewOf } from '#wasm/slices.ts';

const BITS = 15;
/** More than three of the largest blocks, in 1.5 MB. */
export const KEPT_HASHES = 2 ** BITS;
const HASHED_WORDS = 3;
const PREFETCHED_HASHES = 64;
/** Takes what is read ahead, so that the compiler cannot drop those reads. */
const prefetched = new Float64Array(PREFETCHED_HASHES);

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

  /** Those of these indexes whose hashes are not here. */
  findUnknown(list: HashList, indexes: readonly number[]): number[] {
    const view = this.#viewOf(list);
    const unknown: number[] = [];
    for (let at = 0; at < indexes.length; at++) {
      if (at % PREFETCHED_HASHES === 0) this.#prefetch(view, indexes, at);
      if (!this.#has(view, indexes[at]!)) unknown.push(indexes[at]!);
    }
    return unknown;
  }

  /** Reads the newest hash of some buckets, so that their cache misses overlap. */
  #prefetch(view: DataView, indexes: readonly number[], first: number): void {
    const count = Math.min(PREFETCHED_HASHES, indexes.length - first);
    for (let at = 0; at < count; at++) prefetched[at] = this.#newest[this.#bucketOf(view, indexes[first + at]!)]!;
    for (let at = 0; at < count; at++) {
      const slot = prefetched[at]! & (KEPT_HASHES - 1);
      prefetched[at] = this.#previous[slot]! + this.#ring.getUint8(slot * HASH_BYTES);
    }
  }

  #has(view: DataView, index: number): boolean {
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

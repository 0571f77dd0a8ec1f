import { viewOf } from './slices.ts';

/** What `find` returns for a key that is not in the table. */
export const ABSENT = -1;

const FIRST_CAPACITY = 16;
/** A slot is two words: the key's hash, and its entry number plus one. 0 in the second word marks a free slot. */
const SLOT_WORDS = 2;
/** Linear probing slows down sharply above this load. */
const MAX_LOAD = 0.75;
const DIGEST_BYTES = 32;
/** Finding k digests that share these 96 bits takes at least 2^(96 (k - 1) / k) attempts: 2^48 for two, 2^72 for four. */
const HASHED_DIGEST_WORDS = 3;
const PREFETCHED_KEYS = 64;
/** Takes what is read ahead, so that the compiler cannot drop those reads. */
const prefetched = new Int32Array(PREFETCHED_KEYS);
const SEED_WORDS = 2;
/** Random words for the next tables. Each is used once. */
const seedWords = new Int32Array(128 * SEED_WORDS);
let usedSeedWords = seedWords.length;

/**
 * A hash table of fixed-size byte keys that allocates no object per key. It gives each key an entry number below
 * `capacity`, and the caller keeps its values in typed arrays at that number (see `fitted`). A key keeps its number
 * until it is deleted; the number is then reused. Without deletions, entries are numbered 0, 1, 2 in order of
 * insertion.
 *
 * Keys are passed as a buffer and an offset. Users choose addresses, so keys are hashed with HalfSipHash-1-3 under a
 * random seed. It is a pseudorandom function, so nobody who lacks the seed can choose keys that
 * collide. The seed affects only speed: entry numbers do not depend on it.
 *
 * The table keeps a view of the last buffer that it was given. It is fastest with many keys in one buffer.
 */
export class KeyTable {
  readonly keyBytes: number;
  readonly #keyWords: number;
  #hashedWords: number;
  readonly #seed: Int32Array;
  #buffer: Uint8Array = new Uint8Array();
  #bufferView = viewOf(this.#buffer);
  readonly #single: Uint8Array;
  readonly #singleView: DataView;
  /** Keys by entry number, as little-endian words. The first word of a deleted entry links to the next deleted one. */
  #keys: Int32Array;
  #keysView: DataView;
  #slots: Int32Array;
  #size = 0;
  /** The number of entries that were ever used. */
  #used = 0;
  #firstDeleted = ABSENT;

  /**
   * @param keyBytes a multiple of 4
   * @param capacity the number of keys that fit before the table grows
   * @param seed two words; tests fix it
   */
  constructor(keyBytes: number, capacity = FIRST_CAPACITY, seed: Int32Array = randomSeed()) {
    if (keyBytes <= 0 || keyBytes % 4 !== 0) throw new RangeError(`a key of ${keyBytes} bytes is not whole words`);
    this.keyBytes = keyBytes;
    this.#keyWords = keyBytes / 4;
    this.#hashedWords = this.#keyWords;
    this.#seed = seed;
    this.#single = new Uint8Array(keyBytes);
    this.#singleView = viewOf(this.#single);
    const entries = Math.max(capacity, FIRST_CAPACITY);
    this.#keys = new Int32Array(entries * this.#keyWords);
    this.#keysView = new DataView(this.#keys.buffer);
    this.#slots = new Int32Array(slotWordsFor(entries));
  }

  /**
   * A table for SHA3-256 or SHA-256 digests that this node has computed itself, so that nobody can choose their bytes.
   * It hashes only their first 12 bytes, and still compares all.
   *
   * Do not use it for hashes that a peer or a client merely names.
   */
  static ofDigests(capacity?: number): KeyTable {
    const table = new KeyTable(DIGEST_BYTES, capacity);
    table.#hashedWords = HASHED_DIGEST_WORDS;
    return table;
  }

  get size(): number {
    return this.#size;
  }

  /** All entry numbers are below this. It grows in `add`. */
  get capacity(): number {
    return this.#keys.length / this.#keyWords;
  }

  /** The entry of the key at `offset`, or `ABSENT`. */
  find(bytes: Uint8Array, offset = 0): number {
    if (this.#size === 0) return ABSENT;
    const view = this.#sourceOf(bytes);
    return this.#slots[this.#probe(view, offset, this.#hash(view, offset)) + 1]! - 1;
  }

  /** The entry of the key at `offset`. A new key is copied into the table, which raises `size`. */
  add(bytes: Uint8Array, offset = 0): number {
    const view = this.#sourceOf(bytes);
    return this.#add(view, offset, this.#hash(view, offset));
  }

  /** Like `add`, for the key at the start of each row. In a large table it is faster, because its cache misses overlap. */
  addRows(rows: Uint8Array, rowBytes: number): Int32Array {
    const view = viewOf(rows);
    const entries = this.#hashRows(view, rowBytes);
    for (let row = 0; row < entries.length; row++) {
      if (row % PREFETCHED_KEYS === 0) this.#prefetch(entries, row);
      entries[row] = this.#add(view, row * rowBytes, entries[row]!);
    }
    return entries;
  }

  /** Like `addRows`, for `find`. */
  findRows(rows: Uint8Array, rowBytes: number): Int32Array {
    if (this.#size === 0) return new Int32Array(Math.ceil(rows.length / rowBytes)).fill(ABSENT);
    const view = viewOf(rows);
    const entries = this.#hashRows(view, rowBytes);
    for (let row = 0; row < entries.length; row++) {
      if (row % PREFETCHED_KEYS === 0) this.#prefetch(entries, row);
      entries[row] = this.#slots[this.#probe(view, row * rowBytes, entries[row]!) + 1]! - 1;
    }
    return entries;
  }

  /** Grows the table at once to the size that it would reach with this many keys. */
  reserve(count: number): void {
    if (count > this.capacity) this.#growKeys(2 ** Math.ceil(Math.log2(count)));
    if (slotWordsFor(count) > this.#slots.length) this.#growSlots(slotWordsFor(count));
  }

  #hashRows(view: DataView, rowBytes: number): Int32Array {
    const hashes = new Int32Array(Math.ceil(view.byteLength / rowBytes));
    for (let row = 0; row < hashes.length; row++) hashes[row] = this.#hash(view, row * rowBytes);
    return hashes;
  }

  /** Reads the first slot of some hashes, and the key in it. */
  #prefetch(hashes: Int32Array, first: number): void {
    const slots = this.#slots;
    const mask = slots.length - SLOT_WORDS;
    const count = Math.min(PREFETCHED_KEYS, hashes.length - first);
    for (let at = 0; at < count; at++) prefetched[at] = slots[hashes[first + at]! & mask]!;
    for (let at = 0; at < count; at++) {
      const hash = hashes[first + at]!;
      const entry = slots[(hash & mask) + 1]! - 1;
      if (prefetched[at] === hash && entry !== ABSENT) prefetched[at] = this.#keys[entry * this.#keyWords]!;
    }
  }

  #add(view: DataView, offset: number, hash: number): number {
    if (this.#size >= (MAX_LOAD * this.#slots.length) / SLOT_WORDS) this.#growSlots(2 * this.#slots.length);
    const slot = this.#probe(view, offset, hash);
    const slots = this.#slots;
    if (slots[slot + 1] !== 0) return slots[slot + 1]! - 1;
    const entry = this.#allocate();
    const keys = this.#keys;
    const words = this.#keyWords;
    for (let word = 0; word < words; word++) keys[entry * words + word] = view.getInt32(offset + 4 * word, true);
    slots[slot] = hash;
    slots[slot + 1] = entry + 1;
    this.#size++;
    return entry;
  }

  /** True if an entry that is in use has the key at `offset`. Unlike `find`, it needs no hash and no slot. */
  isKeyOf(entry: number, bytes: Uint8Array, offset: number): boolean {
    return this.#holds(entry, this.#sourceOf(bytes), offset);
  }

  /** Deletes the key at `offset`. Returns the entry that it had, or `ABSENT`. */
  delete(bytes: Uint8Array, offset = 0): number {
    return this.#size === 0 ? ABSENT : this.#delete(this.#sourceOf(bytes), offset);
  }

  /** Deletes the key of an entry that is in use. */
  deleteEntry(entry: number): void {
    this.#delete(this.#keysView, entry * this.keyBytes);
  }

  /** Writes the key of an entry that is in use to `target` at `offset`. */
  copyKey(entry: number, target: Uint8Array, offset = 0): void {
    const words = this.#keyWords;
    const keys = this.#keys;
    const view = this.#viewOf(target);
    for (let word = 0; word < words; word++) view.setInt32(offset + 4 * word, keys[entry * words + word]!, true);
  }

  /** A view of the keys from an entry on. The table must never delete one. */
  keysFrom(entry: number): Uint8Array {
    return new Uint8Array(this.#keys.buffer, entry * this.keyBytes, (this.#size - entry) * this.keyBytes);
  }

  /** Deletes all keys and keeps the memory. */
  clear(): void {
    this.#slots.fill(0);
    this.#size = 0;
    this.#used = 0;
    this.#firstDeleted = ABSENT;
  }

  /** A single key is copied, because a view would move it off the heap. One that is too short is padded with zeros. */
  #sourceOf(bytes: Uint8Array): DataView {
    if (bytes.length > this.keyBytes) return this.#viewOf(bytes);
    this.#single.fill(0).set(bytes);
    return this.#singleView;
  }

  /** Reading a word through a DataView costs about as much as reading one byte, but creating the view costs a lookup. */
  #viewOf(bytes: Uint8Array): DataView {
    if (bytes !== this.#buffer) {
      this.#buffer = bytes;
      this.#bufferView = viewOf(bytes);
    }
    return this.#bufferView;
  }

  /** HalfSipHash-1-3 of a key: one round per word, one for the length, and three to finish. */
  #hash(view: DataView, offset: number): number {
    const words = this.#hashedWords;
    let v0 = this.#seed[0]!;
    let v1 = this.#seed[1]!;
    let v2 = v0 ^ 0x6c796765;
    let v3 = v1 ^ 0x74656462;
    for (let round = 0; round < words + 4; round++) {
      let word = 0;
      if (round < words) word = view.getInt32(offset + 4 * round, true);
      else if (round === words) word = words << 26;
      else if (round === words + 1) v2 ^= 0xff;
      v3 ^= word;
      v0 = (v0 + v1) | 0;
      v1 = ((v1 << 5) | (v1 >>> 27)) ^ v0;
      v0 = (v0 << 16) | (v0 >>> 16);
      v2 = (v2 + v3) | 0;
      v3 = ((v3 << 8) | (v3 >>> 24)) ^ v2;
      v0 = (v0 + v3) | 0;
      v3 = ((v3 << 7) | (v3 >>> 25)) ^ v0;
      v2 = (v2 + v1) | 0;
      v1 = ((v1 << 13) | (v1 >>> 19)) ^ v2;
      v2 = (v2 << 16) | (v2 >>> 16);
      v0 ^= word;
    }
    return v1 ^ v3;
  }

  /** The slot that holds the key, or the free slot where it belongs. */
  #probe(view: DataView, offset: number, hash: number): number {
    const slots = this.#slots;
    const mask = slots.length - SLOT_WORDS;
    let slot = hash & mask;
    while (slots[slot + 1] !== 0 && !(slots[slot] === hash && this.#holds(slots[slot + 1]! - 1, view, offset))) {
      slot = (slot + SLOT_WORDS) & mask;
    }
    return slot;
  }

  #holds(entry: number, view: DataView, offset: number): boolean {
    const keys = this.#keys;
    const words = this.#keyWords;
    for (let word = 0; word < words; word++) {
      if (keys[entry * words + word] !== view.getInt32(offset + 4 * word, true)) return false;
    }
    return true;
  }

  /** Later keys of the same run move back into the gap, so that deletions leave no tombstones. */
  #delete(view: DataView, offset: number): number {
    const slots = this.#slots;
    const mask = slots.length - SLOT_WORDS;
    let gap = this.#probe(view, offset, this.#hash(view, offset));
    const entry = slots[gap + 1]! - 1;
    if (entry === ABSENT) return ABSENT;
    for (let slot = (gap + SLOT_WORDS) & mask; slots[slot + 1] !== 0; slot = (slot + SLOT_WORDS) & mask) {
      const home = slots[slot]! & mask;
      if (((slot - home) & mask) < ((slot - gap) & mask)) continue;
      slots[gap] = slots[slot]!;
      slots[gap + 1] = slots[slot + 1]!;
      gap = slot;
    }
    slots[gap + 1] = 0;
    this.#keys[entry * this.#keyWords] = this.#firstDeleted;
    this.#firstDeleted = entry;
    this.#size--;
    return entry;
  }

  #allocate(): number {
    const deleted = this.#firstDeleted;
    if (deleted !== ABSENT) {
      this.#firstDeleted = this.#keys[deleted * this.#keyWords]!;
      return deleted;
    }
    if (this.#used === this.capacity) this.#growKeys(2 * this.capacity);
    return this.#used++;
  }

  #growKeys(capacity: number): void {
    this.#keys = fitted(this.#keys, capacity * this.#keyWords);
    this.#keysView = new DataView(this.#keys.buffer);
  }

  #growSlots(words: number): void {
    const old = this.#slots;
    const slots = new Int32Array(words);
    const mask = slots.length - SLOT_WORDS;
    for (let from = 0; from < old.length; from += SLOT_WORDS) {
      if (old[from + 1] === 0) continue;
      let slot = old[from]! & mask;
      while (slots[slot + 1] !== 0) slot = (slot + SLOT_WORDS) & mask;
      slots[slot] = old[from]!;
      slots[slot + 1] = old[from + 1]!;
    }
    this.#slots = slots;
  }
}

function slotWordsFor(keys: number): number {
  return SLOT_WORDS * 2 ** Math.ceil(Math.log2(keys / MAX_LOAD));
}

type Column = Uint8Array | Int32Array | Uint32Array | Float64Array | BigUint64Array;

/** The array itself if it has at least `length` elements, or else a copy of that length, filled up with zeros. */
export function fitted<T extends Column>(array: T, length: number): T {
  if (array.length >= length) return array;
  const longer = new (array.constructor as new (length: number) => T)(length);
  new Uint8Array(longer.buffer).set(new Uint8Array(array.buffer, array.byteOffset, array.byteLength));
  return longer;
}

/** Each block creates several tables, and a call to the generator costs more than a small table. */
function randomSeed(): Int32Array {
  if (usedSeedWords === seedWords.length) {
    crypto.getRandomValues(seedWords);
    usedSeedWords = 0;
  }
  usedSeedWords += SEED_WORDS;
  return seedWords.slice(usedSeedWords - SEED_WORDS, usedSeedWords);
}

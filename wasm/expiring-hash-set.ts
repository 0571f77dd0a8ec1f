const HASH_BYTES = 32;
/** The bytes that decide where a hash is stored, and the first word of its fingerprint. Most lookups read no more. */
const PREFIX_BYTES = 8;
/** A slot is a fingerprint of three words, and the last height of its hash. Height 0 marks a free slot. */
const SLOT_WORDS = 4;
const LAST_HEIGHT = 3;
/** Later heights count as this one, which never expires. At two blocks a second it is 34 years away. */
const MAX_HEIGHT = 2 ** 31 - 1;
/** Linear probing slows down sharply above this share of used slots. */
const MAX_LOAD = 0.85;
/** A rebuilt shard keeps its array while its unexpired hashes fill a share in this range. */
const KEPT_LOAD = { least: 0.3, most: 0.78 };
/** The load of a new array. It varies between shards, so that they do not all grow in the same block. */
const NEW_LOAD = { least: 0.55, most: 0.7 };
const MIN_SLOTS = 8;
/** A cache line. */
const LINE_WORDS = 16;

/** Four secret words for each position and value of a byte. */
const TABLES = new Int32Array(HASH_BYTES * 256 * SLOT_WORDS);
// One call fills at most 64 KiB.
for (let at = 0; at < TABLES.length; at += 2 ** 14) crypto.getRandomValues(TABLES.subarray(at, at + 2 ** 14));

/** The slot that is being looked up or added. */
const wanted = new Int32Array(SLOT_WORDS);
/** The hashes of a group are located together, so that their cache misses overlap. */
const GROUP_HASHES = 64;
/** For each hash of the group: the first word of its fingerprint, and its shard. */
const firstWords = new Int32Array(GROUP_HASHES);
const shardNumbers = new Int32Array(GROUP_HASHES);
/** Takes what is read ahead, so that the compiler cannot drop those reads. */
const prefetched = new Int32Array(GROUP_HASHES);
/** The unexpired slots of the shard that is being rebuilt. */
let survivors = new Int32Array();

/**
 * A set of 32-byte cryptographic hashes that expire at a height, at about 24 bytes each.
 *
 * It stores a fingerprint of 96 bits, by simple tabulation with random tables that never leave the thread. Two hashes
 * with different prefixes therefore have the same fingerprint and shard with probability 2^-96 / shards, however they
 * were chosen. For two with the same prefix, which take 2^32 attempts to find, it is 2^-64. Without the secret, 2^48
 * attempts would find two hashes that every node confuses. A member is never missed.
 *
 * Each shard is a table with linear probing that is rebuilt on its own, so no call moves the whole set.
 */
export class ExpiringHashSet {
  readonly #shards: Shard[];
  /** Hashes with a lower last height may be dropped. */
  #height = 1;

  /** @param shards a power of two */
  constructor(shards: number) {
    const { least, most } = NEW_LOAD;
    this.#shards = Array.from({ length: shards }, (_, index) => new Shard(least + ((most - least) * index) / shards));
  }

  /** The memory of its tables. */
  get bytes(): number {
    return this.#shards.reduce((sum, shard) => sum + shard.bytes, 0);
  }

  /** Adds concatenated hashes. @param lastHeight at least 1, or Infinity */
  add(hashes: Uint8Array, lastHeight: number): void {
    const expected = Math.ceil(hashes.length / HASH_BYTES / this.#shards.length);
    wanted[LAST_HEIGHT] = Math.min(lastHeight, MAX_HEIGHT);
    for (let offset = 0; offset < hashes.length; offset += HASH_BYTES) {
      const shard = this.#locateNext(hashes, offset);
      completeFingerprint(hashes, offset);
      if (shard.isFull) shard.rebuild(this.#height, expected);
      shard.insert(wanted, 0, this.#height);
    }
  }

  /** The indexes of the concatenated hashes with a last height of at least `height`, which is not below that of `advance`. */
  findAll(hashes: Uint8Array, height: number): number[] {
    const found: number[] = [];
    const least = Math.min(height, MAX_HEIGHT);
    for (let offset = 0; offset < hashes.length; offset += HASH_BYTES) {
      if (this.#locateNext(hashes, offset).has(hashes, offset, least)) found.push(offset / HASH_BYTES);
    }
    return found;
  }

  /** Lets hashes expire whose last height is lower. Each height cleans one shard, which frees memory after a peak. */
  advance(height: number): void {
    this.#height = Math.min(Math.max(height, 1), MAX_HEIGHT);
    this.#shards[height % this.#shards.length]!.rebuild(this.#height, 0);
  }

  /** Writes the first word of the fingerprint to `wanted`. Call it for each hash of the list in turn. */
  #locateNext(hashes: Uint8Array, offset: number): Shard {
    const member = (offset / HASH_BYTES) & (GROUP_HASHES - 1);
    if (member === 0) this.#locateGroup(hashes, offset);
    wanted[0] = firstWords[member]!;
    return this.#shards[shardNumbers[member]!]!;
  }

  #locateGroup(hashes: Uint8Array, start: number): void {
    const count = Math.min(GROUP_HASHES, (hashes.length - start) / HASH_BYTES) | 0;
    for (let member = 0; member < count; member++) {
      let first = 0;
      let shard = 0;
      for (let position = 0; position < PREFIX_BYTES; position++) {
        const at = (position * 256 + hashes[start + member * HASH_BYTES + position]!) * SLOT_WORDS;
        first ^= TABLES[at]!;
        shard ^= TABLES[at + 3]!;
      }
      firstWords[member] = first;
      shardNumbers[member] = shard & (this.#shards.length - 1);
    }
    for (let member = 0; member < count; member++) {
      prefetched[member] = this.#shards[shardNumbers[member]!]!.prefetch(firstWords[member]!);
    }
  }
}

/** Writes the other two words to `wanted`. */
function completeFingerprint(hashes: Uint8Array, offset: number): void {
  let second = 0;
  let third = 0;
  for (let position = 0; position < HASH_BYTES; position++) {
    const at = (position * 256 + hashes[offset + position]!) * SLOT_WORDS;
    second ^= TABLES[at + 1]!;
    third ^= TABLES[at + 2]!;
  }
  wanted[1] = second;
  wanted[2] = third;
}

/** Invariant: at least one slot is free, which ends every probe. */
class Shard {
  readonly #newLoad: number;
  #slots = new Int32Array(SLOT_WORDS);
  /** Including expired slots. */
  #used = 0;

  constructor(newLoad: number) {
    this.#newLoad = newLoad;
  }

  get bytes(): number {
    return this.#slots.byteLength;
  }

  get isFull(): boolean {
    return (this.#used + 1) * SLOT_WORDS > MAX_LOAD * this.#slots.length;
  }

  /** Reads the two cache lines in which most probes for this word end. */
  prefetch(first: number): number {
    const slots = this.#slots;
    const at = homeSlot(slots, first);
    return slots[at]! ^ slots[Math.min(at + LINE_WORDS, slots.length - 1)]!;
  }

  /** The hash must have been located last. */
  has(hashes: Uint8Array, offset: number, height: number): boolean {
    const slots = this.#slots;
    const first = wanted[0]!;
    for (let at = homeSlot(slots, first); slots[at + LAST_HEIGHT] !== 0; at = nextSlot(slots, at)) {
      if (slots[at] !== first || slots[at + LAST_HEIGHT]! < height) continue;
      completeFingerprint(hashes, offset);
      if (slots[at + 1] === wanted[1] && slots[at + 2] === wanted[2]) return true;
    }
    return false;
  }

  /** Takes the first slot that is free, or expired at `height`. */
  insert(source: Int32Array, from: number, height: number): void {
    const slots = this.#slots;
    let at = homeSlot(slots, source[from]!);
    while (slots[at + LAST_HEIGHT]! >= height) at = nextSlot(slots, at);
    if (slots[at + LAST_HEIGHT] === 0) this.#used++;
    copySlot(source, from, slots, at);
  }

  /** Frees the slots that are expired at `height`, and makes room for `expected` more. */
  rebuild(height: number, expected: number): void {
    const slots = this.#slots;
    if (survivors.length < slots.length) survivors = new Int32Array(2 * slots.length);
    let end = 0;
    for (let at = 0; at < slots.length; at += SLOT_WORDS) {
      if (slots[at + LAST_HEIGHT]! < height) continue;
      copySlot(slots, at, survivors, end);
      end += SLOT_WORDS;
    }
    const count = Math.max(MIN_SLOTS, end / SLOT_WORDS + expected);
    const load = (count * SLOT_WORDS) / slots.length;
    if (load >= KEPT_LOAD.least && load <= KEPT_LOAD.most) slots.fill(0);
    else this.#slots = new Int32Array(Math.ceil(count / this.#newLoad) * SLOT_WORDS);
    this.#used = 0;
    for (let at = 0; at < end; at += SLOT_WORDS) this.insert(survivors, at, height);
  }
}

/** Scales a word to the table, whose size need not be a power of two. */
function homeSlot(slots: Int32Array, word: number): number {
  return ((((word >>> 0) / 2 ** 32) * (slots.length / SLOT_WORDS)) | 0) * SLOT_WORDS;
}

function nextSlot(slots: Int32Array, at: number): number {
  return at + SLOT_WORDS < slots.length ? at + SLOT_WORDS : 0;
}

function copySlot(source: Int32Array, from: number, target: Int32Array, at: number): void {
  for (let word = 0; word < SLOT_WORDS; word++) target[at + word] = source[from + word]!;
}

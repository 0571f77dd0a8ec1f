import { latin1 } from '#actors/byron/chain/hashes.ts';

/** Offset u64, offset and size of the header u16 each, CRC-32 of the block u32, hash, slot u64. */
export const ENTRY_BYTES = 56;
export const HASH_AT = 16;
const SLOT_AT = 48;
/** The header follows the bytes `82 kind 83`. */
const HEADER_OFFSET = 3;
const VERSION = 1;
/** Initial capacity, which doubles when full. */
const FIRST_ENTRIES = 64;
const OFFSET_BYTES = 4;

/** An index entry. */
export interface IndexedBlock {
  readonly isBoundary: boolean;
  readonly slot: bigint;
  readonly hash: Uint8Array;
  readonly offset: number;
  readonly headerSize: number;
  readonly crc: number;
}

/**
 * The index of one chunk, in cardano-node's format: a secondary index with an entry per block, and a primary index from
 * slots to those entries.
 */
export class ChunkIndex {
  readonly epoch: bigint;
  /** Slots per epoch. */
  readonly slots: number;
  #entries: Buffer;
  #count = 0;
  #hasBoundary = false;

  constructor(epoch: bigint, slots: number) {
    this.epoch = epoch;
    this.slots = slots;
    this.#entries = Buffer.alloc(FIRST_ENTRIES * ENTRY_BYTES);
  }

  /**
   * Reads a secondary index, or returns `undefined` if it is corrupt. The chunk file tells whether it starts with a
   * boundary block.
   */
  static read(epoch: bigint, slots: number, secondary: Uint8Array, hasBoundary: boolean): ChunkIndex | undefined {
    if (secondary.length % ENTRY_BYTES !== 0) return undefined;
    const index = new ChunkIndex(epoch, slots);
    index.#entries = Buffer.from(secondary);
    index.#count = secondary.length / ENTRY_BYTES;
    index.#hasBoundary = hasBoundary && index.#count > 0;
    return index.#isSound() ? index : undefined;
  }

  get count(): number {
    return this.#count;
  }

  add({ isBoundary, slot, hash, offset, headerSize, crc }: IndexedBlock): void {
    if ((this.#count + 1) * ENTRY_BYTES > this.#entries.length)
      this.#entries = Buffer.concat([this.#entries, Buffer.alloc(this.#entries.length + FIRST_ENTRIES * ENTRY_BYTES)]);
    const at = this.#count * ENTRY_BYTES;
    const entries = this.#entries;
    entries.writeBigUInt64BE(BigInt(offset), at);
    entries.writeUInt16BE(HEADER_OFFSET, at + 8);
    entries.writeUInt16BE(headerSize, at + 10);
    entries.writeUInt32BE(crc, at + 12);
    entries.set(hash, at + HASH_AT);
    entries.writeBigUInt64BE(isBoundary ? this.epoch : slot, at + SLOT_AT);
    this.#hasBoundary ||= isBoundary;
    this.#count++;
  }

  at(position: number): IndexedBlock {
    const at = position * ENTRY_BYTES;
    return {
      isBoundary: this.#isBoundary(position),
      slot: this.#slotOf(position),
      hash: new Uint8Array(this.#entries.subarray(at + HASH_AT, at + SLOT_AT)),
      offset: this.offset(position),
      headerSize: this.#entries.readUInt16BE(at + 10),
      crc: this.#entries.readUInt32BE(at + 12),
    };
  }

  offset(position: number): number {
    return Number(this.#entries.readBigUInt64BE(position * ENTRY_BYTES));
  }

  /** The position of the block with this slot and hash, if any. */
  find(slot: bigint, hash: Uint8Array): number | undefined {
    let low = 0;
    for (let high = this.#count; low < high;) {
      const middle = (low + high) >> 1;
      if (this.#slotOf(middle) < slot) low = middle + 1;
      else high = middle;
    }
    const wanted = latin1(hash);
    // A boundary block and the first one after it may have the same slot.
    for (let i = low; i < this.#count && this.#slotOf(i) === slot; i++)
      if (this.#entries.toString('latin1', i * ENTRY_BYTES + HASH_AT, i * ENTRY_BYTES + SLOT_AT) === wanted) return i;
    return undefined;
  }

  /** Truncates the index to `count` blocks. */
  cut(count: number): void {
    this.#count = count;
    this.#hasBoundary &&= count > 0;
  }

  /** Encodes the secondary index, from a position on. */
  secondary(from = 0): Uint8Array {
    return this.#entries.subarray(from * ENTRY_BYTES, this.#count * ENTRY_BYTES);
  }

  /**
   * Encodes the primary index of a finished epoch: a version, then the secondary index offset for each slot. The
   * boundary block has its own slot before the others.
   */
  primary(): Uint8Array {
    const table = Buffer.alloc(1 + OFFSET_BYTES * (this.slots + 2));
    table[0] = VERSION;
    let position = 0;
    for (let i = 0; i < this.#count; i++)
      for (const end = this.#position(i); position <= end; position++)
        table.writeUInt32BE(i * ENTRY_BYTES, positionAt(position));
    for (; position < this.slots + 2; position++) table.writeUInt32BE(this.#count * ENTRY_BYTES, positionAt(position));
    return table;
  }

  /** Length of the primary index during the epoch: it ends after the last block. */
  get openPrimaryBytes(): number {
    return positionAt(this.#count === 0 ? 1 : this.#position(this.#count - 1) + 2);
  }

  /** Checks that the slots are ascending and within the epoch. */
  #isSound(): boolean {
    let last = -1;
    for (let i = 0; i < this.#count; i++) {
      const position = this.#position(i);
      if (position <= last || position > this.slots || (i > 0 && this.offset(i) <= this.offset(i - 1))) return false;
      last = position;
    }
    return true;
  }

  /** A block's slot in the primary index. */
  #position(position: number): number {
    return this.#isBoundary(position) ? 0 : Number(this.#slotOf(position) - this.epoch * BigInt(this.slots)) + 1;
  }

  #isBoundary(position: number): boolean {
    return position === 0 && this.#hasBoundary;
  }

  #slotOf(position: number): bigint {
    if (this.#isBoundary(position)) return this.epoch * BigInt(this.slots);
    return this.#entries.readBigUInt64BE(position * ENTRY_BYTES + SLOT_AT);
  }
}

function positionAt(position: number): number {
  return 1 + OFFSET_BYTES * position;
}

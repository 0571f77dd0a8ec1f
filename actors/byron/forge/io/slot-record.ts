import { closeSync, constants, fdatasyncSync, fsyncSync, mkdirSync, openSync, readSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { takeFileLock } from '#runtime/io/files/file-lock.ts';
import { crc32 } from '#wasm/hash/hash.ts';

/** A u64 slot and its CRC-32. There are two copies, so a torn write leaves one intact. */
const COPY_BYTES = 12;
const COPIES = 2;

/** The last signed slot. It is synced to disk before signing, so no crash can lead to two blocks in one slot. */
export class SlotRecord {
  readonly #path: string;
  readonly #fd: number;
  readonly #unlock: () => void;
  #last: bigint | undefined;
  /** The copy that was written last. */
  #copy = COPIES - 1;
  /** One copy is corrupt. It may have held a later slot than the other. */
  readonly isDamaged: boolean;

  private constructor(path: string, fd: number, unlock: () => void) {
    this.#path = path;
    this.#fd = fd;
    this.#unlock = unlock;
    const copies = Array.from({ length: COPIES }, (_, copy) => this.#read(copy));
    this.isDamaged = copies.includes('damaged');
    for (const [copy, slot] of copies.entries())
      if (typeof slot === 'bigint' && (this.#last === undefined || slot > this.#last)) {
        this.#last = slot;
        this.#copy = copy;
      }
  }

  /** @throws CodedError FORGE_RECORD_LOCKED, FORGE_RECORD_IO */
  static open(path: string): SlotRecord {
    return guarded(path, () => {
      mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
      const attempt = takeFileLock(`${path}.lock`);
      if (!attempt.taken) {
        const message = `Process ${attempt.holder ?? 'unknown'} is already forging with the key of ${path}. Stop it first.`;
        throw new CodedError('FORGE_RECORD_LOCKED', message, { path, pid: attempt.holder });
      }
      const fd = openSync(path, constants.O_RDWR | constants.O_CREAT, 0o600);
      const directory = openSync(dirname(path), 'r');
      fsyncSync(directory);
      closeSync(directory);
      return new SlotRecord(path, fd, attempt.release);
    });
  }

  /** `undefined` if unknown, in which case no slot up to the current one may be signed. */
  get last(): bigint | undefined {
    return this.#last;
  }

  /** Records a slot. It may be signed only after this returns. @throws CodedError FORGE_SLOT_SIGNED, FORGE_RECORD_IO */
  advance(slot: bigint): void {
    if (this.#last !== undefined && slot <= this.#last) {
      const message = `Refusing to sign slot ${slot}: a block was already signed for slot ${this.#last}.`;
      throw new CodedError('FORGE_SLOT_SIGNED', message, { slot, last: this.#last });
    }
    const copy = (this.#copy + 1) % COPIES;
    const bytes = Buffer.alloc(COPY_BYTES);
    bytes.writeBigUInt64BE(slot);
    bytes.writeUInt32BE(crc32(bytes.subarray(0, 8)), 8);
    guarded(this.#path, () => {
      if (writeSync(this.#fd, bytes, 0, COPY_BYTES, copy * COPY_BYTES) !== COPY_BYTES) throw new Error('a short write');
      fdatasyncSync(this.#fd);
    });
    this.#last = slot;
    this.#copy = copy;
  }

  close(): void {
    closeSync(this.#fd);
    this.#unlock();
  }

  #read(copy: number): bigint | 'damaged' | undefined {
    const bytes = Buffer.alloc(COPY_BYTES);
    const read = readSync(this.#fd, bytes, 0, COPY_BYTES, copy * COPY_BYTES);
    if (read === 0) return undefined;
    const isWhole = read === COPY_BYTES && crc32(bytes.subarray(0, 8)) === bytes.readUInt32BE(8);
    return isWhole ? bytes.readBigUInt64BE() : 'damaged';
  }
}

function guarded<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    if (error instanceof CodedError) throw error;
    const message = `Cannot use ${path} (${toErrorRecord(error).message}), so no block is signed. Check the disk and its free space.`;
    throw new CodedError('FORGE_RECORD_IO', message, { path }, { cause: error });
  }
}

import {
  closeSync,
  existsSync,
  fdatasyncSync,
  fstatSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readSync,
  renameSync,
  writeSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { CodedError, toErrorRecord } from '../../../../runtime/errors.ts';
import { equalBytes, toHex } from '../../../pocket/chain/encoding/hex.ts';
import { type Binding, checkBinding, copyEvidence } from '../core/binding.ts';
import { COMPLETE, FRESH, type Guard } from '../core/guard.ts';
import {
  CHECKSUM_BYTES,
  claimOf,
  decodeRecord,
  encodeRecord,
  PREFIX_BYTES,
  type RecordContent,
  type RecordOwner,
  SLOT_BYTES,
  type StoredRecord,
} from '../core/record.ts';
import { type SafetyState, UNSIGNED_STATE } from '../core/rules.ts';
import { takeLock } from './lock-file.ts';
import { thisMachine } from './machine.ts';

const SLOTS = 2n;
/** What was signed is nobody else's business. */
const FOLDER_MODE = 0o700;

/** What is done with a record that lives elsewhere than it was bound to: only an operator's command takes it. */
export type CopyPolicy = 'refuse' | 'take';

/** A record, opened for signing. */
export interface OpenedRecord {
  readonly file: RecordFile;
  /** There was none. */
  readonly created: boolean;
  /** It was of a version that is not bound to its place, and is now. */
  readonly adopted: boolean;
}

/** A record as it is found, without its lock: whoever signs may be writing to it. */
export interface FoundRecord {
  readonly stored: StoredRecord;
  /** What shows that it is a copy; null for an original, and for one that is not bound yet. */
  readonly copied: 'machine' | 'file' | null;
}

/**
 * The safety record on disk: one file, two slots written in turn, so that a torn write leaves the other one. It is
 * written in place, so its inode stays, and tells the original from a copy.
 * All calls are synchronous: this thread has nothing better to do while a signature waits for the disk.
 */
export class RecordFile {
  readonly #fd: number;
  readonly #owner: RecordOwner;
  readonly #binding: Binding;
  readonly #unlock: () => void;
  #sequence: bigint;
  /** Of the slot that this object wrote last, or found. */
  #checksum: Uint8Array;
  #content: RecordContent;
  #failed = false;

  private constructor(fd: number, owner: RecordOwner, here: Binding, stored: StoredRecord, unlock: () => void) {
    this.#fd = fd;
    this.#owner = owner;
    this.#binding = here;
    this.#sequence = stored.sequence;
    this.#checksum = readSeal(fd, slotOf(stored.sequence)).checksum;
    this.#content = stored;
    this.#unlock = unlock;
  }

  /**
   * Opens the record, or creates it, and its folder, where there is none.
   * @param copies what to do with a record that was copied; one that is taken is bound to its new place by the next write
   * @throws CodedError SIGNER_RECORD_LOCKED, SIGNER_RECORD_CORRUPT, SIGNER_RECORD_FOREIGN, SIGNER_RECORD_COPIED,
   * SIGNER_RECORD_IO
   */
  static open(path: string, owner: RecordOwner, copies: CopyPolicy = 'refuse'): OpenedRecord {
    guarded(path, () => makeFolder(dirname(path)));
    const unlock = guarded(path, () => takeLock(`${path}.lock`));
    let fd: number | undefined;
    try {
      const created = guarded(path, () => createIfAbsent(path, owner));
      const opened = guarded(path, () => openSync(path, 'r+'));
      fd = opened;
      const stored = guarded(path, () => readNewest(opened));
      if (stored === null) throw corruptError(path);
      checkOwner(path, stored.owner, owner);
      const here = guarded(path, () => placeOf(opened));
      if (stored.binding !== null && copies === 'refuse') checkBinding(path, stored.binding, here);
      guarded(path, () => secure(opened, stored.sequence, path));
      const file = new RecordFile(opened, owner, here, stored, unlock);
      const adopted = stored.binding === null;
      if (adopted) file.#adopt();
      return { file, created, adopted };
    } catch (error) {
      if (fd !== undefined) closeSync(fd);
      unlock();
      throw error;
    }
  }

  /** Looks at a record that may be in use; null where there is none. @throws CodedError SIGNER_RECORD_CORRUPT, SIGNER_RECORD_IO */
  static look(path: string): FoundRecord | null {
    if (!existsSync(path)) return null;
    return guarded(path, () => {
      const fd = openSync(path, 'r');
      try {
        const stored = readNewest(fd);
        if (stored === null) throw corruptError(path);
        const { binding } = stored;
        return { stored, copied: binding === null ? null : copyEvidence(binding, placeOf(fd)) };
      } finally {
        closeSync(fd);
      }
    });
  }

  get state(): SafetyState {
    return this.#content.state;
  }

  get guard(): Guard {
    return this.#content.guard;
  }

  /**
   * Makes a state, a guard or both durable. After a failure nothing can be said about what is on the disk, so every
   * later call fails too, until the record is opened again.
   * @throws CodedError SIGNER_RECORD_TOO_LARGE (harmless), SIGNER_RECORD_CHANGED, SIGNER_RECORD_IO
   */
  write(change: Partial<RecordContent>): void {
    if (this.#failed) throw ioError('an earlier write failed');
    const sequence = this.#sequence + 1n;
    const { state, guard } = { ...this.#content, ...change };
    const bytes = encodeRecord({ sequence, owner: this.#owner, binding: this.#binding, state, guard });
    try {
      this.#checkAlone();
      writeAll(this.#fd, bytes, slotOf(sequence) * SLOT_BYTES);
      fdatasyncSync(this.#fd);
    } catch (error) {
      this.#failed = true;
      throw error instanceof CodedError ? error : ioError(toErrorRecord(error).message, error);
    }
    this.#sequence = sequence;
    this.#checksum = bytes.slice(-CHECKSUM_BYTES);
    this.#content = { state, guard };
  }

  /** Both slots: a version of this software that knows only the old format must find none, rather than an older one. */
  #adopt(): void {
    for (let slot = 0n; slot < SLOTS; slot++) this.write({ guard: COMPLETE });
  }

  close(): void {
    this.#failed = true;
    closeSync(this.#fd);
    this.#unlock();
  }

  /**
   * The lock file cannot see a process on another machine or in another container; what it wrote can be seen. Of two that
   * wrote the same number at the same moment, one finds at its next write that the slot is not its own.
   */
  #checkAlone(): void {
    const { sequence: mine, checksum } = readSeal(this.#fd, slotOf(this.#sequence));
    const { sequence: other } = readSeal(this.#fd, slotOf(this.#sequence + 1n));
    const isMine = mine === this.#sequence && equalBytes(checksum, this.#checksum);
    // A torn slot may bear any number: a larger one counts only with its checksum.
    if (isMine && (other === null || other < mine || readNewest(this.#fd)?.sequence === mine)) return;
    throw new CodedError(
      'SIGNER_RECORD_CHANGED',
      'Another process modified the safety record. Find and stop the other node that uses this key before you restart this one.',
      { expected: this.#sequence, found: [mine, other] },
    );
  }
}

function slotOf(sequence: bigint): number {
  return Number(sequence % SLOTS);
}

/**
 * Makes durable what was read. A former life that was killed between a write and its sync, or whose sync failed, has left
 * it in the memory of the machine only, where a power failure would undo it after its signature was given again. The same
 * bytes are written once more, because after a sync that failed the system takes them for written; torn, they are the same.
 */
function secure(fd: number, sequence: bigint, path: string): void {
  const slot = slotOf(sequence);
  writeAll(fd, rawSlot(fd, slot), slot * SLOT_BYTES);
  fdatasyncSync(fd);
  syncFolder(path);
}

/** Durable before anything is signed, as the name of the record is: with its folder the record would be gone. */
function makeFolder(folder: string): void {
  const made = mkdirSync(folder, { recursive: true, mode: FOLDER_MODE });
  if (made === undefined) return;
  for (let one = folder; one.length >= made.length; one = dirname(one)) syncFolder(one);
}

function createIfAbsent(path: string, owner: RecordOwner): boolean {
  if (existsSync(path)) return false;
  const temporary = `${path}.new`;
  const fd = openSync(temporary, 'w', 0o600);
  try {
    const bytes = new Uint8Array(SLOT_BYTES * Number(SLOTS));
    const content = { state: UNSIGNED_STATE, guard: FRESH };
    bytes.set(encodeRecord({ sequence: 0n, owner, binding: placeOf(fd), ...content }));
    writeAll(fd, bytes, 0);
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
  renameSync(temporary, path);
  return true;
}

/** Makes the name of a file or folder durable. */
function syncFolder(path: string): void {
  const directory = openSync(dirname(path), 'r');
  try {
    fsyncSync(directory);
  } finally {
    closeSync(directory);
  }
}

/** Where an open record lives. A file keeps its inode when it is renamed. */
function placeOf(fd: number): Binding {
  return { machine: thisMachine(), inode: fstatSync(fd, { bigint: true }).ino };
}

function readNewest(fd: number): StoredRecord | null {
  if (fstatSync(fd).size !== SLOT_BYTES * Number(SLOTS)) return null;
  const slots = [readSlot(fd, 0), readSlot(fd, 1)].filter((slot) => slot !== null);
  return slots.reduce<StoredRecord | null>((a, b) => (a === null || b.sequence > a.sequence ? b : a), null);
}

/** The number and the checksum that a slot bears, unproven; null and nothing where none was written. */
function readSeal(fd: number, index: number): { sequence: bigint | null; checksum: Uint8Array } {
  const claim = claimOf(readAt(fd, index * SLOT_BYTES, PREFIX_BYTES));
  if (claim === null) return { sequence: null, checksum: new Uint8Array() };
  return { sequence: claim.sequence, checksum: readAt(fd, index * SLOT_BYTES + claim.checksumAt, CHECKSUM_BYTES) };
}

function readSlot(fd: number, index: number): StoredRecord | null {
  return decodeRecord(rawSlot(fd, index));
}

function rawSlot(fd: number, index: number): Uint8Array {
  return readAt(fd, index * SLOT_BYTES, SLOT_BYTES);
}

function readAt(fd: number, position: number, length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  return bytes.subarray(0, readSync(fd, bytes, 0, length, position));
}

function writeAll(fd: number, bytes: Uint8Array, position: number): void {
  let done = 0;
  while (done < bytes.length) done += writeSync(fd, bytes, done, bytes.length - done, position + done);
}

function checkOwner(path: string, found: RecordOwner, wanted: RecordOwner): void {
  if (equalBytes(found.address, wanted.address) && found.networkId === wanted.networkId) return;
  throw new CodedError(
    'SIGNER_RECORD_FOREIGN',
    `${path} is the safety record of validator ${toHex(found.address)} on network ${found.networkId}. Configure a record and a key that belong together.`,
    { path, address: toHex(found.address), networkId: found.networkId },
  );
}

function corruptError(path: string): CodedError {
  return new CodedError(
    'SIGNER_RECORD_CORRUPT',
    `Both copies in ${path} are damaged, so it is unknown what this key has signed. Do not delete the file. Check the disk, then retire this validator key. Alternatively, if you have a backup of this file and the key has signed nothing since, restore it and run \`potoroo signer accept\`.`,
    { path },
  );
}

function ioError(reason: string, cause?: unknown): CodedError {
  return new CodedError(
    'SIGNER_RECORD_IO',
    `The safety record cannot be used (${reason}). Nothing is signed; check the disk and its free space.`,
    {},
    { cause },
  );
}

function guarded<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw error instanceof CodedError ? error : ioError(`${path}: ${toErrorRecord(error).message}`, error);
  }
}

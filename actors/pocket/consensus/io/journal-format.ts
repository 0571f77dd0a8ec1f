import { crc32 } from 'node:zlib';
import { Packr, RESERVE_START_SPACE, RESET_BUFFER_MODE } from 'msgpackr/pack';
import type { JournaledInput } from '../core/recovery.ts';
import type { SavedState } from '../core/saved-state.ts';

/**
 * A journal starts with a magic string and a version (8 bytes), followed by records. Each record has three big-endian
 * u32 fields and a payload: the payload length, the CRC-32 of the rest of the record, and a sequence number from 0. The
 * first payload is the saved state, and the others are inputs. The CRC only has to detect torn writes, not tampering.
 */
const MAGIC = Uint8Array.from([...'POTCJRN'].map((letter) => letter.charCodeAt(0)).concat(1));
/** The length of the part of the magic that is the same in every version. */
export const NAME_BYTES = 7;
const PREFIX_BYTES = 12;
const CRC_AT = 4;
const SEQUENCE_AT = 8;

/** The first record. */
export interface Head {
  /** A digest of the software version and the settings. A replay is valid only with the same digest. */
  readonly circumstances: string;
  readonly memory: SavedState;
}

/** Structured cloning preserves maps and writes a shared object only once. */
const packr = new Packr({ structuredClone: true, useBigIntExtension: true });
/** An input shares no objects, so it is written without tracking them. `packr` reads both forms. */
const inputPackr = new Packr({ moreTypes: true, useBigIntExtension: true });

/** Encodes a journal that has no inputs yet. */
export function encodeHead(head: Head): Uint8Array {
  return Buffer.concat([MAGIC, record(0, packr, head)]);
}

/** Encodes an input record. The first input has sequence 1. The result is valid until this thread packs anything else. */
export function encodeInput(sequence: number, taken: JournaledInput): Uint8Array {
  return record(sequence, inputPackr, taken);
}

/** The result does not share memory with the file. @throws if the payload was not written by `encodeHead` */
export function decodeHead(payload: Uint8Array): Head {
  return packr.unpack(payload) as Head;
}

/** Like `decodeHead`, for an input record. */
export function decodeInput(payload: Uint8Array): JournaledInput {
  return packr.unpack(payload) as JournaledInput;
}

/**
 * Checks the first NAME_BYTES of a file. Returns false if it is not a journal and must not be truncated. A journal can
 * be cut off at any byte, be written by another version, or start with zeros after a power failure.
 */
export function hasJournalMagic(first: Uint8Array): boolean {
  return first.every((byte, at) => byte === MAGIC[at] || byte === 0);
}

/** Returns the payloads of all intact records and their total length. The rest of the file is torn. Never throws. */
export function scanRecords(bytes: Uint8Array): { payloads: Uint8Array[]; whole: number } {
  const payloads: Uint8Array[] = [];
  if (!MAGIC.every((byte, at) => bytes[at] === byte)) return { payloads, whole: 0 };
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  let whole = MAGIC.length;
  while (whole + PREFIX_BYTES <= bytes.length) {
    const end = whole + PREFIX_BYTES + view.getUint32(whole);
    if (end > bytes.length || view.getUint32(whole + SEQUENCE_AT) !== payloads.length) break;
    if (view.getUint32(whole + CRC_AT) !== checksum(bytes.subarray(whole, end))) break;
    // Copy the payload, so that a reference from the state does not keep the whole file in memory.
    payloads.push(Buffer.from(bytes.subarray(whole + PREFIX_BYTES, end)));
    whole = end;
  }
  return { payloads, whole: payloads.length > 0 ? whole : 0 };
}

/** A view of the packer's buffer, which it reuses. It would otherwise abandon megabytes every few blocks. */
function record(sequence: number, packer: Packr, payload: object): Uint8Array {
  const bytes = packer.pack(payload, RESET_BUFFER_MODE | RESERVE_START_SPACE | PREFIX_BYTES);
  bytes.writeUInt32BE(bytes.length - PREFIX_BYTES);
  bytes.writeUInt32BE(sequence, SEQUENCE_AT);
  bytes.writeUInt32BE(checksum(bytes), CRC_AT);
  return bytes;
}

function checksum(record: Uint8Array): number {
  return crc32(record.subarray(SEQUENCE_AT), crc32(record.subarray(0, CRC_AT)));
}

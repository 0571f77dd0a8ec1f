import { base58 } from '@scure/base';
import { hasCode } from '#runtime/errors.ts';
import { crc32 } from '#wasm/hash/hash.ts';
import { CborReader } from './cbor-reader.ts';
import { blob, embedded, head, join, record, uint } from './cbor-writer.ts';
import { ROOT_BYTES } from './hashes.ts';

const TEXT_MAX = 512;
const DERIVATION = 1;
const MAGIC = 2;

export const VERIFICATION_KEY = 0;
export const REDEEM_KEY = 2;

export interface Address {
  readonly root: Uint8Array;
  /** The original bytes, which the address root covers. */
  readonly attributes: Uint8Array;
  readonly type: number;
  /** The network magic. Mainnet addresses have none. */
  readonly magic: number | undefined;
  /** Size of the unknown attributes. */
  readonly unknownBytes: number;
}

export function readAddress(reader: CborReader): Address {
  const start = reader.at;
  reader.record(2);
  reader.tag(24n);
  const payload = reader.blob();
  if (reader.small() !== crc32(payload)) throw reader.fault('an address with a valid checksum', start);
  const inner = reader.inner(payload);
  inner.record(3);
  const root = inner.blob(ROOT_BYTES);
  const from = inner.at;
  const values = readAttributes(inner);
  const attributes = inner.since(from);
  const typeStart = inner.at;
  const type = inner.small(255);
  if ((type !== VERIFICATION_KEY && type !== REDEEM_KEY) || inner.at !== typeStart + 1)
    reader.deviate('an address of type 0 or 2', start);
  inner.end();
  const bound = values.get(MAGIC);
  const magic = bound === undefined ? undefined : readMagic(reader.inner(bound));
  const path = values.get(DERIVATION);
  if (magic !== undefined && bound?.length !== uint(magic).length)
    reader.deviate('an address whose network magic is in its shortest form', start);
  if (path !== undefined && !isPath(path)) reader.deviate('an address whose derivation path is a byte string', start);
  values.delete(MAGIC);
  values.delete(DERIVATION);
  return { root, attributes, type, magic, unknownBytes: totalBytes(values) };
}

/** An HD derivation path is one byte string in its shortest form. Only the wallet can decrypt it. */
function isPath(bytes: Uint8Array): boolean {
  const reader = new CborReader(bytes, true);
  try {
    reader.skipBlob();
  } catch (error) {
    if (hasCode(error, 'BYRON_MALFORMED')) return false;
    throw error;
  }
  return reader.at === bytes.length;
}

/** Reads an attribute map (small integers to bytes), the extension mechanism of Byron formats. */
export function readAttributes(reader: CborReader): Map<number, Uint8Array> {
  const values = new Map<number, Uint8Array>();
  let last = -1;
  for (let left = reader.map(); left > 0; left--) {
    const start = reader.at;
    const key = reader.small(255);
    if (key <= last) reader.deviate('attribute keys in ascending order', start);
    last = key;
    values.set(key, reader.blob());
  }
  return values;
}

export function encodeAttributes(values: ReadonlyMap<number, Uint8Array>): Uint8Array {
  return join(head(5, values.size), ...[...values].map(([key, value]) => join(uint(key), blob(value))));
}

/** Reads the attributes of a header, a block or a proposal, where none are allowed. */
export function readEmptyAttributes(reader: CborReader): void {
  reader.expect('empty attributes', () => reader.emptyMap());
}

export function totalBytes(values: ReadonlyMap<number, Uint8Array>): number {
  let total = 0;
  for (const value of values.values()) total += value.length;
  return total;
}

function readMagic(reader: CborReader): number {
  const magic = reader.small();
  reader.end();
  return magic;
}

export function encodeAddress(root: Uint8Array, attributes: Uint8Array, type: number): Uint8Array {
  const payload = record(blob(root), attributes, uint(type));
  return record(embedded(payload), uint(crc32(payload)));
}

/** An address with every number and length in its shortest form. */
export function reencodeAddress({ root, attributes, type }: Address): Uint8Array {
  return encodeAddress(root, encodeAttributes(readAttributes(new CborReader(attributes))), type);
}

/** Encodes the attributes of an address with the given network magic, if any. */
export function magicAttributes(magic: number | undefined): Uint8Array {
  return magic === undefined ? head(5, 0) : join(head(5, 1), uint(MAGIC), blob(uint(magic)));
}

/** Decodes base58. Returns `undefined` for invalid text. */
export function fromBase58(text: string): Uint8Array | undefined {
  if (text.length > TEXT_MAX) return undefined;
  try {
    return base58.decode(text);
  } catch {
    return undefined;
  }
}

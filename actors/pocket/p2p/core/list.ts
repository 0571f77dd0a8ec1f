import { CodedError } from '../../../../runtime/errors.ts';
import { toArrays } from '../../../../wasm/slices.ts';
import { joinByteList, LENGTH_BYTES, splitByteList } from '../../chain/encoding/byte-list.ts';

/**
 * A list of byte strings, each prefixed with its 4-byte big-endian length. The encoding is canonical because lengths have a
 * fixed width and empty entries are invalid.
 */
export { joinByteList as encodeList, LENGTH_BYTES };

export interface ListLimits {
  readonly maxItems: number;
  readonly maxItemBytes: number;
}

/** Bytes of the encoded list. */
export function listBytes(items: readonly Uint8Array[]): number {
  return items.reduce((sum, item) => sum + LENGTH_BYTES + item.length, 0);
}

/** Writes the list into `target` at `offset` and returns the end offset. */
export function writeList(items: readonly Uint8Array[], target: Uint8Array, offset: number): number {
  const view = new DataView(target.buffer, target.byteOffset, target.byteLength);
  let at = offset;
  for (const item of items) {
    view.setUint32(at, item.length);
    target.set(item, at + LENGTH_BYTES);
    at += LENGTH_BYTES + item.length;
  }
  return at;
}

/**
 * The entries, as views of `bytes`.
 * @throws LIST_MALFORMED
 */
export function decodeList(bytes: Uint8Array, limits: ListLimits): Uint8Array[] {
  checkList(bytes, limits);
  return toArrays(splitByteList(bytes));
}

/** Returns the number of entries. @throws LIST_MALFORMED */
export function checkList(bytes: Uint8Array, limits: ListLimits): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  let items = 0;
  let at = 0;
  while (at < bytes.length) {
    if (items === limits.maxItems) throw malformed(`more than ${limits.maxItems} entries`);
    if (at + LENGTH_BYTES > bytes.length) throw malformed('a truncated length');
    const length = view.getUint32(at);
    at += LENGTH_BYTES;
    if (length === 0) throw malformed('an empty entry');
    if (length > limits.maxItemBytes) throw malformed(`an entry of ${length} bytes`);
    if (at + length > bytes.length) throw malformed('a truncated entry');
    items++;
    at += length;
  }
  if (items === 0) throw malformed('no entries');
  return items;
}

function malformed(what: string): CodedError {
  return new CodedError('LIST_MALFORMED', `a peer sent a list with ${what}`, { what });
}

import { LENGTH_BYTES, splitByteList } from '#chain/encoding/byte-list.ts';
import { CodedError } from '#runtime/errors.ts';
import { toArrays } from '#wasm/slices.ts';

/** Limits of a peer's `ByteList`. Fixed-width lengths and the ban on empty entries make its encoding canonical. */
export interface ListLimits {
  readonly maxItems: number;
  readonly maxItemBytes: number;
}

/** The entries, as views of `bytes`. @throws LIST_MALFORMED */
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

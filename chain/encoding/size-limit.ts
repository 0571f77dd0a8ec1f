import { equalRanges } from '#wasm/slices.ts';
import { MAX_IBC_TRANSACTION_BYTES, MAX_TRANSACTION_BYTES } from './sizes.ts';

const IBC_URL = new TextEncoder().encode('type.googleapis.com/utility.MessageIbc');
const IBC_URL_FIELD = Uint8Array.of(0x0a, IBC_URL.length, ...IBC_URL);

/**
 * The size limit of the transaction at `bytes[start..end)`, found without decoding it. A canonical transaction begins
 * with the tag and length of its message, followed by the type URL.
 */
export function maxTransactionBytes(bytes: Uint8Array, start = 0, end = bytes.length): number {
  if (end - start <= MAX_TRANSACTION_BYTES) return MAX_TRANSACTION_BYTES;
  const urlAt = start + (bytes[start + 2]! < 0x80 ? 3 : 4);
  const isIbc = equalRanges(bytes, urlAt, IBC_URL_FIELD, 0, IBC_URL_FIELD.length);
  return isIbc ? MAX_IBC_TRANSACTION_BYTES : MAX_TRANSACTION_BYTES;
}

import { toHex } from '#chain/encoding/hex.ts';

/**
 * The text of a bytea[] value: pass it as a text parameter and cast, `${byteaArray(list)}::text::bytea[]`.
 * Without the cast to text, postgres.js would encode the whole string as one byte array.
 */
export function byteaArray(list: readonly Uint8Array[]): string {
  return `{${list.map(quoted).join(',')}}`;
}

function quoted(bytes: Uint8Array): string {
  return `"\\\\x${toHex(bytes)}"`;
}

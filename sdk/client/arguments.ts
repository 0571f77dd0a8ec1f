import { checkArgument } from '#api/client/errors.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';

/** Checks of arguments, which may come from JavaScript without types. All throw ARGUMENT_INVALID unless noted. */

/** Bytes, or hex in any letter case with or without `0x`. An address may also be in Bech32. */
export type Hex = string | Uint8Array;

export function toBytes(name: string, value: Hex): Uint8Array {
  if (value instanceof Uint8Array) return value;
  checkArgument(typeof value === 'string' && /^(?:0x)?(?:[0-9a-f]{2})*$/i.test(value), name, 'hex or a Uint8Array');
  return fromHex(value.replace(/^0x/i, '').toLowerCase());
}

export function hashToHex(hash: Hex): string {
  return toHex(toBytes('hash', hash));
}

/** A number may already have lost digits. */
export function big(name: string, value: bigint): bigint {
  checkArgument(typeof value === 'bigint', name, 'a bigint, such as 1000n');
  return value;
}

import { checkArgument } from '#api/client/errors.ts';
import {
  ADDRESS_PREFIX,
  DEFAULT_ADDRESS_PREFIX,
  looksLikeBech32,
  normalizeAddress,
  toBech32,
} from '#chain/encoding/address-text.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Hex } from './arguments.ts';
import { markDerived } from './known-addresses.ts';

/**
 * An address as 40 lower-case hex digits, the form of all results.
 * @param address bytes, hex, or Bech32
 * @param prefix the network's `address_prefix`. Default: `poto`
 * @throws ADDRESS_INVALID, ARGUMENT_INVALID
 */
export function addressToHex(address: Hex, prefix: string = DEFAULT_ADDRESS_PREFIX): string {
  checkArgument(typeof prefix === 'string' && ADDRESS_PREFIX.test(prefix), 'prefix', '2 to 16 lower-case letters');
  const text = address instanceof Uint8Array ? toHex(address) : String(address);
  const hex = normalizeAddress(text, prefix);
  return looksLikeBech32(text) ? markDerived(hex) : hex;
}

/** An address in Bech32, which has a checksum and names the network. It takes the arguments of `addressToHex`. */
export function addressToBech32(address: Hex, prefix: string = DEFAULT_ADDRESS_PREFIX): string {
  return toBech32(addressToHex(address, prefix), prefix);
}

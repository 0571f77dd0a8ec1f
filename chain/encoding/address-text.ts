import { bech32, hex } from '@scure/base';
import { CodedError } from '#runtime/errors.ts';
import { normalizeHex } from './hex.ts';

/**
 * The two text forms of an address: hex, which JSON and SQL use, and Bech32 (BIP 173), which has a checksum and names
 * the network. The page bundles this file, so it uses neither WebAssembly nor Buffer.
 */

/** `pokt` belongs to another network, whose keys differ. */
export const DEFAULT_ADDRESS_PREFIX = 'poto';
/** With these lengths, no Bech32 address is as long as an address, a key or a hash in hex. */
export const ADDRESS_PREFIX = /^[a-z]{2,16}$/;
export const ADDRESS_PREFIX_FIX = 'expected 2 to 16 lower-case letters';
export const HEX_ADDRESS = /^[0-9a-f]{40}$/;

/** @param address 40 hex digits */
export function toBech32(address: string, prefix: string): string {
  return bech32.encodeFromBytes(prefix, hex.decode(address));
}

/**
 * The hex form of a Bech32 address. Null for any other text. The ledger uses it, so what it accepts must never change.
 * @param prefix if absent, any prefix is accepted
 */
export function fromBech32(text: string, prefix?: string): string | null {
  const decoded = bech32.decodeUnsafe(text);
  // 20 bytes are exactly 32 words of five bits.
  if (decoded?.words.length !== 32 || decoded.prefix !== (prefix ?? decoded.prefix)) return null;
  return hex.encode(bech32.fromWords(decoded.words));
}

/** True for text that is meant as Bech32, even if it is mistyped. Only such text needs the network's prefix. */
export function looksLikeBech32(text: string): boolean {
  return /^[a-z]{1,83}1[0-9a-z]{6,}$/i.test(text) && text.length !== 40 && !/^[0-9a-f]+$/i.test(text);
}

/** True if a list that commas separate has an item that is meant as Bech32. */
export function listsBech32(list: string): boolean {
  return list.split(',').some((item) => looksLikeBech32(item.trim()));
}

/**
 * Reads an address that a user gave: hex in any letter case with or without 0x, or Bech32 with the network's prefix.
 * @returns 40 lower-case hex digits
 * @throws ADDRESS_INVALID
 */
export function normalizeAddress(text: string, prefix: string): string {
  // Hex comes first, because a failed Bech32 decoding is slow.
  const digits = normalizeHex(text);
  const address = HEX_ADDRESS.test(digits) ? digits : fromBech32(text, prefix);
  if (address !== null) return address;
  throw new CodedError('ADDRESS_INVALID', explainInvalid(text, prefix), {
    value: text.slice(0, 80),
    length: text.length,
  });
}

/** Converts Bech32 to hex, and leaves any other text to the caller. @throws ADDRESS_INVALID */
export function convertIfBech32(text: string, prefix: string): string {
  return looksLikeBech32(text) ? normalizeAddress(text, prefix) : text;
}

function explainInvalid(text: string, prefix: string): string {
  if (!looksLikeBech32(text)) return 'an address is 40 hex digits, or Bech32 with the prefix of the network';
  const lower = text.toLowerCase();
  const found = lower.slice(0, lower.indexOf('1'));
  if (found !== prefix) return `the address belongs to another network: its prefix is ${found}, not ${prefix}`;
  if (text !== lower && text !== text.toUpperCase()) return 'the address mixes upper and lower case. Copy it again';
  const { length } = toBech32('00'.repeat(20), prefix);
  if (text.length !== length) return `the address has ${text.length} characters, not ${length}. Copy it again`;
  return 'the address has a wrong checksum, so a character is mistyped. Copy it again';
}

import { refuseShortened } from '#api/text/recipient.ts';
import {
  DEFAULT_ADDRESS_PREFIX,
  HEX_ADDRESS,
  listsBech32,
  looksLikeBech32,
  normalizeAddress,
} from '#chain/encoding/address-text.ts';
import { normalizeHex } from '#chain/encoding/hex.ts';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { withClient } from '#sdk/node/node-client.ts';
import { findNamedKey, unknownKeyFix } from './find-key.ts';
import { localAddressPrefix, resolveNode, type TargetFlags } from './resolve-node.ts';

/** Address arguments. Hex needs no request, and Bech32 must have the prefix of the node's network. */

export const ADDRESS_FORMS = "a key's name, Bech32, or 40 hex digits";

/** @returns 40 lower-case hex digits. @throws ADDRESS_INVALID, and the node's errors */
export async function resolveAddress(text: string, flags: TargetFlags): Promise<string> {
  return (await resolveAddresses([text], flags))[0]!;
}

/** Shorter text is not taken for a mistyped address. */
const SHORTEST_ADDRESS = 32;

/** Replaces a key's name by its address, and returns other text unchanged. No name can hide an address. */
export async function withoutName(text: string, flags: TargetFlags): Promise<string> {
  const isAddress = HEX_ADDRESS.test(normalizeHex(text)) || (text.length >= SHORTEST_ADDRESS && looksLikeBech32(text));
  return isAddress ? text : ((await findNamedKey(text, flags))?.address ?? text);
}

/** As `withoutName`, where the text can only be a name or an address. @throws ADDRESS_INVALID for an unknown name */
export async function addressText(text: string, flags: TargetFlags): Promise<string> {
  const address = await withoutName(text, flags);
  refuseShortened(address);
  if (address.length >= SHORTEST_ADDRESS) return address;
  const problem = `an address is 40 hex digits, or Bech32, or a key's name, and there is no key "${text}"`;
  throw new CodedError('ADDRESS_INVALID', `${problem}. ${unknownKeyFix(text)}`, { value: text, length: text.length });
}

/** As `resolveAddress`, for an argument that may be absent. */
export async function resolveOptionalAddress(
  text: string | undefined,
  flags: TargetFlags,
): Promise<string | undefined> {
  return text === undefined ? undefined : resolveAddress(text, flags);
}

/** As `resolveAddress`, with one request for all. */
export async function resolveAddresses(texts: readonly string[], flags: TargetFlags): Promise<string[]> {
  const addresses = await Promise.all(texts.map((text) => addressText(text, flags)));
  const prefix = await prefixFor(addresses, flags);
  return addresses.map((text) => normalizeAddress(text, prefix));
}

/** The prefix with which to read these addresses, or lists of them. */
export async function prefixFor(texts: readonly string[], flags: TargetFlags): Promise<string> {
  return texts.some(listsBech32) ? nodeAddressPrefix(flags) : DEFAULT_ADDRESS_PREFIX;
}

export async function nodeAddressPrefix(flags: TargetFlags): Promise<string> {
  const { url, home, remembered } = resolveNode(flags);
  if (remembered !== undefined) return remembered.address_prefix;
  try {
    return await withClient(url, (client) => client.addressPrefix());
  } catch (error) {
    // The home's node may be starting, and some commands wait for it.
    if (home === null || !hasCode(error, 'NODE_UNREACHABLE')) throw error;
    return await localAddressPrefix({ home: home.home });
  }
}

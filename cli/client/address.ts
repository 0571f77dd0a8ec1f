import {
  DEFAULT_ADDRESS_PREFIX,
  listsBech32,
  normalizeAddress,
} from '../../actors/pocket/chain/encoding/address-text.ts';
import { hasCode } from '../../runtime/errors.ts';
import { withClient } from '../../sdk/node/node-client.ts';
import { localAddressPrefix, resolveNode, type TargetFlags } from './resolve-node.ts';

/** Address arguments. Hex needs no request, and Bech32 must have the prefix of the node's network. */

export const ADDRESS_FORMS = 'Bech32, or 40 hex digits';
export const EXAMPLE_ADDRESS = '5e9c4ab5ae2e2d4f3dbb0f1e0a83d0e4c1a3f7aa';

/** @returns 40 lower-case hex digits. @throws ADDRESS_INVALID, and the node's errors */
export async function resolveAddress(text: string, flags: TargetFlags): Promise<string> {
  return normalizeAddress(text, await prefixFor([text], flags));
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
  const prefix = await prefixFor(texts, flags);
  return texts.map((text) => normalizeAddress(text, prefix));
}

/** The prefix with which to read these addresses, or lists of them. */
export async function prefixFor(texts: readonly string[], flags: TargetFlags): Promise<string> {
  return texts.some(listsBech32) ? nodeAddressPrefix(flags) : DEFAULT_ADDRESS_PREFIX;
}

export async function nodeAddressPrefix(flags: TargetFlags): Promise<string> {
  const { url, home } = resolveNode(flags);
  try {
    return await withClient(url, (client) => client.addressPrefix());
  } catch (error) {
    // The home's node may be starting, and some commands wait for it.
    if (home === null || !hasCode(error, 'NODE_UNREACHABLE')) throw error;
    return await localAddressPrefix({ home: home.home });
  }
}

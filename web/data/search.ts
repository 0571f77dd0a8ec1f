import { paramMeaning } from '#api/text/params.ts';
import { parsePacketId } from '#api/text/transfers.ts';
import { HEX_ADDRESS, looksLikeBech32 } from '#chain/encoding/address-text.ts';
import { normalizeHex } from '#chain/encoding/hex.ts';
import { toHref } from './route.ts';

/** An address has at least 41 characters. Much shorter text, such as Node1Staking, is a name and not a mistyped address. */
const MIN_BECH32_LENGTH = 30;

/** Plain digits, or groups as in 1,234,567 and 12,34,567. So 1.5 is no height. */
const HEIGHT = /^#?\s*(\d+|\d{1,3}(?:[\s.,'’_]\d{2,3})*[\s.,'’_]\d{3})$/;
const MAX_HEIGHT_DIGITS = 15;
/** As lists shorten a hash, or its start alone. Longer text without a gap is more likely a cut address. */
const SHORT_HASH = /^(?:([0-9a-f]{8,63})(?:…|\.{2,3})([0-9a-f]{0,56})|([0-9a-f]{8,32}))$/;
const VOUCHER_NAME = /^ibc\/([0-9a-f]{4,64})(?:(?:…|\.{2,3})([0-9a-f]{0,60}))?$/;
const VOUCHER_PATH = /^transfer\/channel-\d+\/./;

/** The route for a search term; null if it is empty. A term in quotes, or of no other format, is a validator's name. */
export function resolveSearch(typed: string): string | null {
  const text = typed.trim();
  if (text === '') return null;
  const height = HEIGHT.exec(text)?.[1]?.replace(/\D/g, '');
  if (height !== undefined && height.length <= MAX_HEIGHT_DIGITS) return toHref('block', BigInt(height));
  const hex = normalizeHex(text);
  if (HEX_ADDRESS.test(hex) || (text.length >= MIN_BECH32_LENGTH && looksLikeBech32(text)))
    return toHref('account', hex);
  // The view asks the node what has this hash.
  if (/^[0-9a-f]{64}$/.test(hex)) return toHref('find', hex);
  if (paramMeaning(text) !== '') return toHref('parameters', text);
  return resolvePart(text) ?? toHref('search', '', { name: text.replace(/^"(.+)"$/, '$1') });
}

/** The route for a packet, a voucher or a shortened hash. */
function resolvePart(text: string): string | null {
  const lower = text.toLowerCase();
  if (parsePacketId(lower) !== null) return toHref('transfer', lower);
  if (VOUCHER_PATH.test(text)) return toHref('search', '', { path: text });
  const [, start, suffix, alone] = VOUCHER_NAME.exec(lower) ?? SHORT_HASH.exec(lower.replace(/^0x/, '')) ?? [];
  const prefix = start ?? alone;
  return prefix === undefined ? null : toHref('search', '', { prefix, suffix });
}

import { fromBech32 } from '#chain/encoding/address-text.ts';
import { normalizeHex } from '#chain/encoding/hex.ts';
import { CodedError } from '#runtime/errors.ts';

/** Comments and quoted names are matched too, because an apostrophe in them begins no string. */
const STRING = /--.*|\/\*[\s\S]*?\*\/|"[^"]*"|'((?:[^']|'')*)'(\s*::\s*text\b)?/gi;
/** Between a string and what it is compared with: operators, parentheses and the earlier items of a list. */
const COMPARISON = /^(?:[\s,([=<>!"]|'[^']*'|(?:not|in|any|array|i?like)\b)*$/i;
/** The functions and columns that take an address in any form. */
const ANY_FORM = /\b(?:address_(?:hex|bech32)(?:\s*\([^'()]*\))?|lower|memo|sender|receiver)(?!\w)/gi;
/** An address, or a hash or public key. */
const HEX = /^(?:0x)?(?:[0-9a-f]{40}|[0-9a-f]{64})$/i;

/**
 * Refuses a query with an address or hash in a form that the views do not have. It would match no row, without an error.
 * @throws SQL_QUERY_FAILED
 */
export function checkHexLiterals(query: string): void {
  for (const { 1: text, 2: cast, index } of query.matchAll(STRING)) {
    if (text === undefined || cast !== undefined) continue;
    const hex = HEX.test(text) ? normalizeHex(text) : fromBech32(text);
    if (hex === null || hex === text || takesAnyForm(query.slice(0, index))) continue;
    throw new CodedError(
      'SQL_QUERY_FAILED',
      `'${text}' would match no row, because the views have lower-case hex. Write '${hex}'. If you mean this very text, add ::text to it`,
    );
  }
}

/** @param before the query up to a string */
function takesAnyForm(before: string): boolean {
  const last = [...before.matchAll(ANY_FORM)].at(-1);
  return last !== undefined && COMPARISON.test(before.slice(last.index + last[0].length));
}

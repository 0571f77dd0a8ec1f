import { HEX_ADDRESS, looksLikeBech32 } from '#chain/encoding/address-text.ts';
import { normalizeHex } from '#chain/encoding/hex.ts';

/**
 * Routes have the form `#/VIEW/ID?NAME=VALUE`. They use the URL fragment, so the page works under any path prefix of a
 * proxy and never collides with an API route.
 */
export interface Route {
  readonly view: string;
  /** A height, hash, address or name; empty: none. */
  readonly id: string;
  /** Filters, and the places in lists. None is empty. */
  readonly params: Params;
}

export type Params = Readonly<Record<string, string | undefined>>;

export const HOME = 'explore';

export function parseRoute(hash: string): Route {
  const [path = '', query = ''] = hash.replace(/^#?\/?/, '').split('?', 2);
  const [view = '', id = ''] = path.split('/', 2);
  const params = Object.fromEntries([...new URLSearchParams(query)].filter(([, value]) => value));
  return { view: view || HOME, id: normalizeHex(decoded(id)), params };
}

export function toHref(view: string, id: string | number | bigint = '', params: Params = {}): string {
  const path = id === '' ? `#/${view}` : `#/${view}/${encodeURIComponent(String(id))}`;
  const set = Object.entries(params).filter((entry): entry is [string, string] => !!entry[1]);
  return set.length === 0 ? path : `${path}?${new URLSearchParams(set)}`;
}

const isAddress = (id: string): boolean => HEX_ADDRESS.test(id) || looksLikeBech32(id);

/** What the ID of a view must be, and whether a text is that. */
const ID_FORMS: Readonly<Record<string, readonly [expected: string, isValid: (id: string) => boolean]>> = {
  block: ['the height of a block', (id) => /^\d{1,15}$/.test(id)],
  referendum: ['the number of a referendum', (id) => /^[1-9]\d{0,14}$/.test(id)],
  transaction: ['the hash of a transaction', (id) => /^[0-9a-f]{64}$/.test(id)],
  account: ['an address', isAddress],
  validator: ['an address', isAddress],
  balances: ['an address', (id) => id === '' || isAddress(id)],
  claim: ["a servicer's address", (id) => HEX_ADDRESS.test(id)],
};

/** What the ID of a route should have been; null if it has the right form. */
export function findMistake({ view, id }: Route): string | null {
  if (!Object.hasOwn(ID_FORMS, view)) return null;
  const [expected, isValid] = ID_FORMS[view]!;
  return isValid(id) ? null : expected;
}

/** Tolerates malformed escapes in a typed URL. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

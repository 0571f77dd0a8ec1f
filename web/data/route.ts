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

/** Tolerates malformed escapes in a typed URL. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

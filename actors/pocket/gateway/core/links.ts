import { LINK_HEADER, rewriteLinks } from '#actors/pocket/relay/wire/http-policy.ts';
import type { HttpHeader } from '#chain/relays/relay.ts';
import type { ClientHead } from './client-request.ts';

/** Links are resolved against this stand-in for the service's root. It is never contacted. */
const ROOT = 'http://service.invalid';

type Request = Pick<ClientHead, 'service' | 'path' | 'urlKey'>;

/**
 * Moves the links in response headers below `/v1/<service>`. Links to other hosts are removed, because a client that
 * followed one would send its `x-api-key` to a host of the servicer's choice.
 */
export function rebaseLinks(headers: readonly HttpHeader[], request: Request): readonly HttpHeader[] {
  if (!headers.some(({ name }) => LINK_HEADER.test(name))) return headers;
  return headers.flatMap((header) => {
    if (!LINK_HEADER.test(header.name)) return header;
    const name = header.name.toLowerCase();
    const value = rewriteLinks(name, header.value, (link) => rebase(link, request));
    return value === null ? [] : { name, value };
  });
}

function rebase(link: string, { service, path, urlKey }: Request): string | null {
  if (!URL.canParse(link, ROOT + path)) return null;
  // The parser resolves dot segments and backslashes as clients do, so the result stays below the prefix.
  const { protocol, host, pathname, search, hash } = new URL(link, ROOT + path);
  if (`${protocol}//${host}` !== ROOT) return null;
  // A client that has its key in the URL would lose it at a redirect.
  const key = urlKey === undefined ? '' : `${search === '' ? '?' : '&'}api_key=${encodeURIComponent(urlKey)}`;
  return `/v1/${service}${pathname}${search}${key}${hash}`;
}

import type { HttpHeader } from '../../chain/relays/relay.ts';
import type { ClientHead } from './client-request.ts';

const LINK_HEADERS: ReadonlySet<string> = new Set(['location', 'content-location', 'operation-location']);
/** One entry of a `link` header: its target and its parameters. */
const LINK_ENTRY = /<([^<>]*)>((?:[^,"]|"[^"]*")*)/g;
/** Links are resolved against this stand-in for the service's root. It is never contacted. */
const ROOT = 'http://service.invalid';

type Request = Pick<ClientHead, 'service' | 'path' | 'urlKey'>;

/**
 * Moves the links in response headers below `/v1/<service>`. Links to other hosts are removed, because a client that followed
 * one would send its `x-api-key` to a host of the servicer's choice.
 */
export function rebaseLinks(headers: readonly HttpHeader[], request: Request): readonly HttpHeader[] {
  if (!headers.some(({ name }) => /link|location/i.test(name))) return headers;
  return headers.flatMap((header) => {
    const name = header.name.toLowerCase();
    if (name !== 'link' && !LINK_HEADERS.has(name)) return header;
    const value = name === 'link' ? rebaseLinkList(header.value, request) : rebase(header.value, request);
    return value ? { name, value } : [];
  });
}

function rebaseLinkList(value: string, request: Request): string {
  const entries = [...value.matchAll(LINK_ENTRY)].flatMap(([, target, parameters]) => {
    const link = rebase(target!, request);
    return link === null ? [] : `<${link}>${parameters}`;
  });
  return entries.join(', ');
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

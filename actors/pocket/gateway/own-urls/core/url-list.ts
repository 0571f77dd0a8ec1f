import { isSameUrl, maskUrl } from '#runtime/formats/url-text.ts';

interface Urls {
  readonly url: string;
  readonly ws_url: string;
}

/** One of the operator's URLs. A backend with a `ws_url` has two. */
export interface OwnUrl<Backend extends Urls = Urls> {
  /** Without secrets, and unique in its list. */
  readonly name: string;
  readonly url: string;
  readonly isSocket: boolean;
  readonly backend: Backend;
  /** The backend's key in `servicer.services`, and the servicer through which the gateway reaches it. */
  readonly entry: string;
  readonly servicer: string;
}

/**
 * Gives each URL to the first servicer that calls it. The gateway uses no other servicer, so a URL has one vote
 * however often it is configured, and although spare servicers call the service's first URL.
 */
export function listOwnUrls<Backend extends Urls>(
  service: string,
  servicers: readonly string[],
  backends: Readonly<Record<string, Backend>>,
): OwnUrl<Backend>[] {
  const list: Omit<OwnUrl<Backend>, 'name'>[] = [];
  for (const servicer of servicers) {
    const entry = `${service}/${servicer}` in backends ? `${service}/${servicer}` : service;
    const backend = backends[entry];
    if (backend === undefined || list.some(({ url }) => isSameUrl(url, backend.url))) continue;
    list.push({ url: backend.url, isSocket: false, backend, entry, servicer });
    if (backend.ws_url !== '') list.push({ url: backend.ws_url, isSocket: true, backend, entry, servicer });
  }
  const names = nameUrls(list.map(({ url }) => url));
  return list.map((one, index) => ({ ...one, name: names[index]! }));
}

/** Masks the URLs. Those that then look alike, such as two keys of one provider, get their position in the list. */
export function nameUrls(urls: readonly string[]): string[] {
  const masked = urls.map(maskUrl);
  return masked.map((text, i) => (masked.indexOf(text) === masked.lastIndexOf(text) ? text : `${text} (${i + 1})`));
}

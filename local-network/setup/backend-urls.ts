import { CodedError } from '#runtime/errors.ts';
import { isSameUrl } from '#runtime/formats/url-text.ts';

/** Each URL has a seat in every session, and a line in `potoroo status`. */
export const MAX_BACKENDS = 16;
/** A query may list URLs. */
const SECOND_URL = /^[^?]*[,\s](?:http|ws)s?:\/\//i;

/** A URL, or a list in which a WebSocket URL belongs to the HTTP URL before it. */
export type ServiceUrls = string | readonly string[];

export interface BackendUrls {
  readonly url: string;
  readonly ws_url?: string;
}

/** The backends of each service, by service ID. */
export type ServiceBackends = Readonly<Record<string, readonly BackendUrls[]>>;

/** @throws USAGE, which names a URL by its position, because it may contain an API key */
export function parseServices(services: Readonly<Record<string, ServiceUrls>> = {}): ServiceBackends {
  return Object.fromEntries(Object.entries(services).map(([id, urls]) => [id, parseBackends(id, [urls].flat())]));
}

function parseBackends(service: string, urls: readonly string[]): BackendUrls[] {
  const backends: BackendUrls[] = [];
  for (const [index, text] of urls.entries()) {
    const invalid = (problem: string) => new CodedError('USAGE', `URL ${index + 1} of service ${service} ${problem}.`);
    if (SECOND_URL.test(text)) throw invalid('contains another URL. Give each one separately');
    if (!/^(?:http|ws)s?:\/\//.test(text) || !URL.canParse(text)) {
      throw invalid('is not a URL such as http://127.0.0.1:8545 or ws://127.0.0.1:8546');
    }
    if (text.startsWith('ws')) {
      const last = backends.pop();
      if (last === undefined || urls[index - 1]!.startsWith('ws'))
        throw invalid('is a WebSocket, so it must follow the HTTP URL of its node');
      backends.push({ ...last, ws_url: text });
      continue;
    }
    // A URL counts once, or its node would have two votes in the chain tracker.
    const repeated = backends.findIndex(({ url }) => isSameUrl(url, text));
    const [earlier] = repeated < 0 ? [] : backends.splice(repeated, 1);
    if (backends.length === MAX_BACKENDS) throw invalid(`is beyond the limit of ${MAX_BACKENDS} backends`);
    backends.push({ ...earlier, url: text });
  }
  return backends;
}

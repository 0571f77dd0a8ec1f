import { isPublicAddress } from '../../../formats/ip-address.ts';
import { IP_ADDRESS } from '../../../formats/url-text.ts';

const PERCENT_ESCAPE = /%([0-9a-f]{2})/gi;
/** Names that resolve only inside a private network. */
const PRIVATE_NAME = /^[^.]+$|\.(?:local|localhost|localdomain|internal|intranet|lan|home|arpa|corp|svc|consul)$/;
/** Where CometBFT and btcd serve their WebSockets. Their clients append it to the address that they are given. */
const SOCKET_PATH = /\/(?:websocket|ws)$/;

/** A backend's URL. It maps the paths of relays to the backend's, and the backend's links back. */
export class BackendUrl {
  /** Scheme, host and port, which contain no credentials. */
  readonly origin: string;
  readonly #url: URL;
  /** The configured path without a trailing slash. */
  readonly #prefix: string;
  readonly #query: string;
  readonly #queryNames: ReadonlySet<string>;

  constructor(text: string) {
    this.#url = new URL(text);
    this.origin = this.#url.origin;
    this.#prefix = this.#url.pathname.replace(/\/+$/, '');
    this.#query = this.#url.search.slice(1);
    this.#queryNames = new Set(this.#query.split('&').filter(Boolean).map(parameterName));
  }

  /** The `authorization` header for the URL's login; null if it has none. */
  get authorization(): string | null {
    const { username, password } = this.#url;
    if (username === '' && password === '') return null;
    return `Basic ${btoa(unescapeBytes(`${username}:${password}`))}`;
  }

  /** The request target for a relay's path. The configured query comes first, and clients cannot repeat its keys. */
  toTarget(relayPath: string): string {
    const [path, clientQuery] = splitAtQuery(relayPath);
    // A server that parses `//host/path` as a URL would take the first segment for the host.
    const below = this.#prefix === '' ? path.replace(/^[/\\]+/, '/') : path;
    const target = below === '/' ? this.#url.pathname : this.#prefix + below;
    if (this.#query === '') return clientQuery === undefined ? target : `${target}?${clientQuery}`;
    const rest = this.#withoutConfigured(clientQuery ?? '');
    return `${target}?${this.#query}${rest === '' ? '' : `&${rest}`}`;
  }

  /** The same for a WebSocket. A URL that already names the node's WebSocket does not get that path twice. */
  toSocketTarget(relayPath: string): string {
    const target = this.toTarget(relayPath);
    const [path] = splitAtQuery(relayPath);
    const isRepeated = SOCKET_PATH.test(this.#prefix) && SOCKET_PATH.exec(path)?.index === 0;
    return isRepeated ? this.#prefix + target.slice(this.#prefix.length + path.length) : target;
  }

  /**
   * Rewrites a link in a response for the client: to a path from the service's root if it leads into the backend, and
   * unchanged if it leads to a public site. Null if the client cannot follow it.
   * @param relayPath the request that the response answers
   */
  toClientLink(link: string, relayPath: string): string | null {
    const base = this.origin + this.toTarget(relayPath);
    if (!URL.canParse(link, base)) return null;
    const url = new URL(link, base);
    if (url.host !== this.#url.host) return this.#isPublicSite(url) ? url.href : null;
    if (url.pathname !== this.#prefix && !url.pathname.startsWith(`${this.#prefix}/`)) return null;
    const path = `/${url.pathname.slice(this.#prefix.length).replace(/^\/+/, '')}`;
    const query = this.#withoutConfigured(url.search.slice(1));
    return `${path}${query === '' ? '' : `?${query}`}${url.hash}`;
  }

  /** Some servers also split a query at semicolons. */
  #withoutConfigured(query: string): string {
    const isOwn = (pair: string): boolean => this.#queryNames.has(parameterName(pair));
    return query
      .split('&')
      .filter((pair) => !pair.split(';').some(isOwn))
      .join('&');
  }

  #isPublicSite({ protocol, hostname, username, password }: URL): boolean {
    if (!/^https?:$/.test(protocol) || hostname === this.#url.hostname || username + password !== '') return false;
    return IP_ADDRESS.test(hostname) ? isPublicAddress(hostname.replace(/[[\]]/g, '')) : !PRIVATE_NAME.test(hostname);
  }
}

/** Decodes percent escapes to one character per byte. Unlike `decodeURIComponent`, it accepts any text. */
export function unescapeBytes(text: string): string {
  return text.replace(PERCENT_ESCAPE, (_escape, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
}

function splitAtQuery(target: string): [path: string, query?: string] {
  const at = target.indexOf('?');
  return at < 0 ? [target] : [target.slice(0, at), target.slice(at + 1)];
}

/** The name as a lenient server reads it: `Api_Key`, `api%2Dkey` and `api-key[]` are the same parameter. */
function parameterName(pair: string): string {
  return unescapeBytes(pair.split('=', 1)[0]!)
    .toLowerCase()
    .replace(/\[.*\]$|\0.*/s, '')
    .replace(/[^a-z0-9\x80-\xff]/g, '');
}

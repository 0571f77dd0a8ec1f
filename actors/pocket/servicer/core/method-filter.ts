import { splitAtQuery, unescapeBytes } from '../../../../runtime/http/upstream/backend-url.ts';
import type { HttpRequest } from '../../chain/relays/relay.ts';
import { childrenOf, parseJson, toByteText } from './json-spans.ts';

/** No real method is longer, and the patterns need not run on megabytes. */
const MAX_METHOD_LENGTH = 256;

/** A service's method allow and deny lists. A request that the backend could read differently than the filter does is rejected. */
export class MethodFilter {
  readonly #allowed: RegExp | null;
  readonly #denied: RegExp | null;

  /** Entries are names in which `*` matches any text. An empty allow list allows every method. */
  constructor(allowed: readonly string[], denied: readonly string[]) {
    this.#allowed = toPattern(allowed);
    this.#denied = toPattern(denied);
  }

  canCall({ path, headers, body }: Omit<HttpRequest, 'method'>): boolean {
    if (this.#allowed === null && this.#denied === null) return true;
    // Some nodes also take a method from the URL, as in CometBFT's `GET /broadcast_tx_sync`.
    const [route, query = ''] = splitAtQuery(path);
    const segments = unescapeBytes(route)
      .split(/[/\\;]/)
      .filter(Boolean);
    const inQuery = [...new URLSearchParams(query)].filter(([name]) => isMethodKey(name)).map(([, value]) => value);
    if (segments.some((segment) => this.#isDenied(segment)) || !inQuery.every((name) => this.#isAllowed(name)))
      return false;
    const named = segments.at(-1);
    if (named !== undefined && !this.#isAllowed(named)) return false;
    if (body.length === 0) return true;
    return !headers.some(({ name }) => name.toLowerCase() === 'content-encoding') && this.canSend(body);
  }

  /** Checks a request body or a WebSocket message. */
  canSend(message: Uint8Array): boolean {
    if (this.#allowed === null && this.#denied === null) return true;
    const text = toByteText(message);
    const json = parseJson(text);
    if (json === undefined) return false;
    const starts = Array.isArray(json) ? childrenOf(text).map(({ start }) => start) : [0];
    return starts.every((start) => {
      // Go's decoder ignores the case of keys, and decoders disagree on which duplicate counts.
      const members = childrenOf(text, start).filter(({ name }) => isMethodKey(name));
      const methods = members.map((member) => parseJson(text.slice(member.start, member.end)));
      if (methods.length === 0) return this.#allowed === null;
      return methods.every((method) => typeof method === 'string' && this.#isAllowed(method));
    });
  }

  #isAllowed(method: string): boolean {
    return !this.#isDenied(method) && (this.#allowed?.test(method) ?? true);
  }

  #isDenied(method: string): boolean {
    return method.length > MAX_METHOD_LENGTH || (this.#denied?.test(method.trim()) ?? false);
  }
}

function isMethodKey(name: string): boolean {
  return name.toLowerCase() === 'method';
}

function toPattern(entries: readonly string[]): RegExp | null {
  if (entries.length === 0) return null;
  const patterns = entries.map((entry) => entry.replace(/[^\w*]/g, '\\$&').replace(/\*+/g, '.*'));
  return new RegExp(`^(?:${patterns.join('|')})$`, 'is');
}

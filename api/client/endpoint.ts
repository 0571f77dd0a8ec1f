import { HIDDEN, withoutPassword } from '#runtime/logging/secrets.ts';
import { checkArgument } from './errors.ts';

/** A shorter value of a query is no key, and hiding it would garble messages. */
const MIN_SECRET_CHARACTERS = 4;

/** @throws ARGUMENT_INVALID */
export function parseNodeUrl(url: string): URL {
  checkArgument(/^https?:\/\//i.test(url) && URL.canParse(url), 'url', 'a URL such as http://127.0.0.1:50832');
  return new URL(url);
}

/** One URL of a node or a load balancer. Its login and query are private fields, so that no log shows them. */
export class Endpoint {
  /** The URL for display. */
  readonly name: string;
  /** True if it failed, was behind or was on another network when it was last used. */
  isAvoided = false;
  hasResponded = false;
  readonly #url: URL;
  readonly #login: string;

  /** @throws ARGUMENT_INVALID */
  constructor(url: string) {
    this.#url = parseNodeUrl(url);
    const { username, password } = this.#url;
    this.#login = username === '' && password === '' ? '' : btoa(percentDecode(`${username}:${password}`));
    this.name = withoutPassword(this.#base);
  }

  /** `fetch` refuses a URL with a password, so the login travels as a header. */
  get headers(): Record<string, string> {
    return this.#login === '' ? {} : { authorization: `Basic ${this.#login}` };
  }

  get hasSecrets(): boolean {
    return this.#login !== '' || this.#url.search !== '';
  }

  /** @param path may have a query of its own */
  urlOf(path: string): string {
    const { search } = this.#url;
    return this.#base + path + (path.includes('?') ? search.replace('?', '&') : search);
  }

  /** Hides the login and the query in text from a proxy or a transport, which may quote the request. */
  redact(text: string): string {
    const { search, username, password } = this.#url;
    const values = search.split(/[?&]/).map((pair) => pair.slice(pair.indexOf('=') + 1));
    return [this.#login, password || username, ...values]
      .flatMap((secret) => [secret, percentDecode(secret)])
      .filter((secret) => secret.length >= MIN_SECRET_CHARACTERS)
      .reduce((shown, secret) => shown.replaceAll(secret, HIDDEN), text.replaceAll(search.slice(1) || HIDDEN, HIDDEN));
  }

  get #base(): string {
    return this.#url.origin + this.#url.pathname.replace(/\/+$/, '');
  }
}

/** Decodes to one character for each byte, as `btoa` expects. */
function percentDecode(text: string): string {
  return text.replace(/%([0-9a-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
}

import { BackendUrl, unescapeBytes } from './backend-url.ts';

const CREDENTIAL_NAME = /key|token|secret|auth|pass|sig|cred|cookie|session|jwt/i;
/** Provider keys are long and mix letters with digits, unlike `ethereum-mainnet` or `application/json`. */
const KEY_LIKE = /^(?=.*[0-9])(?=.*[a-z])[\w.~+=%-]{16,}$/i;
/** A shorter credential, such as `test`, may also occur in a correct result. */
const MIN_DISTINCT_LENGTH = 8;
const LOOPBACK = /^(?:localhost|127\.[0-9.]+|\[::1\])$/;

/** The texts in a backend's configuration that must not reach a client, with one character per byte. */
export interface BackendSecrets {
  /** Credentials that are long enough to be masked anywhere. */
  readonly credentials: readonly string[];
  /** Credentials that are masked in headers and error responses only. */
  readonly shortCredentials: readonly string[];
  readonly addresses: readonly string[];
  /** Masked in headers and error responses only. They reveal nothing, and results quote such defaults. */
  readonly loopbackAddresses: readonly string[];
}

export function findSecrets(urls: readonly string[], headers: Readonly<Record<string, string>>): BackendSecrets {
  const all = [...urls.flatMap(credentialsOfUrl), ...Object.entries(headers).flatMap(credentialsOfHeader)];
  const spellings = [...new Set(all.filter(Boolean).flatMap(spellingsOf))];
  return {
    credentials: spellings.filter(({ length }) => length >= MIN_DISTINCT_LENGTH),
    shortCredentials: spellings.filter(({ length }) => length < MIN_DISTINCT_LENGTH),
    addresses: [...new Set(urls.filter((url) => !isLoopback(url)).flatMap(addressesOf))],
    loopbackAddresses: [...new Set(urls.filter(isLoopback).flatMap(addressesOf))],
  };
}

function credentialsOfUrl(text: string): string[] {
  const { username, password, pathname, search } = new URL(text);
  const login = password === '' ? [username] : [password, `${username}:${password}`];
  const parameters = search
    .slice(1)
    .split('&')
    .flatMap((pair) => {
      const value = pair.slice(pair.indexOf('=') + 1);
      const name = pair.slice(0, pair.length - value.length);
      return CREDENTIAL_NAME.test(name) || KEY_LIKE.test(value) ? [value, pair] : [];
    });
  const written = [...login, ...parameters, ...pathname.split('/').filter((segment) => KEY_LIKE.test(segment))];
  const basic = new BackendUrl(text).authorization?.split(' ')[1] ?? '';
  return [...written, ...written.map(unescapeBytes), basic];
}

function credentialsOfHeader([name, value]: [string, string]): string[] {
  if (!CREDENTIAL_NAME.test(name) && !KEY_LIKE.test(value)) return [];
  // The token after a scheme such as `Bearer`, and the values of cookies.
  const parts = /cookie/i.test(name) ? value.split(/;?\s*[^;=]+=/) : [value.split(' ').at(-1)!];
  return [value, ...parts];
}

/** A backend may echo a credential in a URL or in a JSON string. */
function spellingsOf(secret: string): string[] {
  const percentEncoded = secret.replace(/[^\w.~-]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`);
  const inJson = JSON.stringify(secret).slice(1, -1);
  return [secret, percentEncoded, inJson, inJson.replaceAll('/', '\\/')];
}

function isLoopback(url: string): boolean {
  return LOOPBACK.test(new URL(url).hostname);
}

/** A loopback address tells nothing without its port, and a name such as `geth` is also an ordinary word. */
function addressesOf(text: string): string[] {
  const { host, hostname, port } = new URL(text);
  const withPort = port === '' ? [] : [host, encodeURIComponent(host)];
  if (isLoopback(text)) return withPort;
  return [...withPort, /[.:]/.test(hostname) ? hostname : `//${hostname}`];
}

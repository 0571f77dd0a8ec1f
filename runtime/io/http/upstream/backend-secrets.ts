import { findKeyLabels, mayBeKey } from '../../../formats/url-text.ts';
import { BackendUrl, unescapeBytes } from './backend-url.ts';

const CREDENTIAL_NAME = /key|token|secret|auth|pass|sig|cred|cookie|session|jwt/i;
/** Most provider keys are long and mix letters with digits, unlike `ethereum-mainnet` or `application/json`. */
const KEY_LIKE = /^(?=.*[0-9])(?=.*[a-z])[\w.~+=%-]{16,}$/i;
/** A shorter credential, such as `test`, may also occur in a correct result. */
const MIN_DISTINCT_LENGTH = 8;
/** The name or number of a chain, wallet or model, such as `injective-1` or `11155111`, which results contain too. */
const NAME_LIKE = /^(?=.{0,15}$)(?:\d{1,11}|[A-Za-z][a-z]*\d{0,2}(?:[-_.](?:[A-Za-z][a-z]*\d{0,2}|\d{1,5}))*)$/;
const LOOPBACK = /^(?:localhost|127\.[0-9.]+|\[::1\])$/;

/** The texts in a backend's configuration that must not reach a client, with one character per byte. */
export interface BackendSecrets {
  /** Credentials that cannot occur by chance, and are masked anywhere. */
  readonly credentials: readonly string[];
  /** Texts that a correct result may contain, and rare spellings. They are masked in headers and errors only. */
  readonly shortCredentials: readonly string[];
  readonly addresses: readonly string[];
  /** Masked in headers and error responses only. They reveal nothing, and results quote such defaults. */
  readonly loopbackAddresses: readonly string[];
}

/** `certain` texts are known to be credentials. `possible` ones are all others that are not common words. */
interface Candidates {
  readonly certain: readonly string[];
  readonly possible: readonly string[];
}

export function findSecrets(urls: readonly string[], headers: Readonly<Record<string, string>>): BackendSecrets {
  const found = [...urls.map(searchUrl), ...Object.entries(headers).map(searchHeader)];
  const certain = found.flatMap((one) => one.certain).filter(Boolean);
  const possible = found.flatMap((one) => one.possible);
  const distinct = [...certain, ...possible.filter((text) => !NAME_LIKE.test(text))];
  const credentials = new Set(distinct.flatMap(spellingsOf).filter(({ length }) => length >= MIN_DISTINCT_LENGTH));
  const all = new Set([...certain, ...possible].flatMap(rareSpellingsOf).flatMap(spellingsOf));
  return {
    credentials: [...credentials],
    shortCredentials: [...all].filter((text) => !credentials.has(text)),
    addresses: [...new Set(urls.filter((url) => !isLoopback(url)).flatMap(addressesOf))],
    loopbackAddresses: [...new Set(urls.filter(isLoopback).flatMap(addressesOf))],
  };
}

function searchUrl(text: string): Candidates {
  const { username, password, hostname, pathname, search } = new URL(text);
  const login = password === '' ? [username] : [password, `${username}:${password}`];
  const basic = new BackendUrl(text).authorization?.split(' ')[1] ?? '';
  const segments = pathname.split('/').filter(Boolean);
  const pairs = search.slice(1).split('&').map(splitPair);
  const keyPairs = pairs.filter(({ name, value }) => CREDENTIAL_NAME.test(name) || KEY_LIKE.test(value));
  const certain = [
    ...login,
    ...keyPairs.flatMap(({ name, value }) => [value, name + value]),
    ...segments.filter((segment) => KEY_LIKE.test(segment)),
  ];
  const parts = [username, ...segments, ...pairs.map(({ value }) => value)];
  // A segment such as `key=abc;v=1` or `user:abc` is quoted in pieces.
  const pieces = [...parts, ...parts.flatMap((part) => part.split(/[;:,=@]/))].filter(mayBeKey);
  // A result may contain a word by chance, but not in its place in the URL.
  const inPlace = [
    ...(segments.length > 1 && segments.some(mayBeKey) ? [`/${segments.join('/')}`] : []),
    ...pairs.filter(({ value }) => mayBeKey(value)).map(({ name, value }) => name + value),
  ];
  return {
    certain: [...withDecoded(certain), basic],
    possible: [...withDecoded([...pieces, ...inPlace]), ...findKeyLabels(hostname)],
  };
}

/** The name includes the equals sign. A parameter without one is all value. */
function splitPair(pair: string): { name: string; value: string } {
  const at = pair.indexOf('=') + 1;
  return { name: pair.slice(0, at), value: pair.slice(at) };
}

function withDecoded(texts: readonly string[]): string[] {
  return texts.flatMap((text) => [text, unescapeBytes(text), unescapeBytes(text.replaceAll('+', ' '))]);
}

function searchHeader([name, value]: [string, string]): Candidates {
  if (!CREDENTIAL_NAME.test(name) && !KEY_LIKE.test(value)) return { certain: [], possible: [] };
  // The token after a scheme such as `Bearer`, and the values of cookies.
  const parts = /cookie/i.test(name) ? value.split(/;?\s*[^;=]+=/) : [value.split(' ').at(-1)!];
  return { certain: [value, ...parts], possible: [] };
}

/** A backend may echo a credential in a URL or in a JSON string. */
function spellingsOf(secret: string): string[] {
  const inJson = JSON.stringify(secret).slice(1, -1);
  return [secret, percentEncode(secret), inJson, inJson.replaceAll('/', '\\/')];
}

/** An error may also change the letter case, or escape the text for HTML or as the JSON of Go, Python or PHP does. */
function rareSpellingsOf(secret: string): string[] {
  const hex = (char: string): string => char.charCodeAt(0).toString(16).padStart(4, '0');
  const escaped = Buffer.from(secret, 'latin1')
    .toString()
    .replace(/[^ -~]/g, (char) => `\\u${hex(char)}`);
  return [
    secret,
    secret.replace(/[A-Z]/g, (char) => char.toLowerCase()),
    secret.replace(/[a-z]/g, (char) => char.toUpperCase()),
    percentEncode(secret).replace(/%../g, (code) => code.toLowerCase()),
    secret.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;'),
    secret.replace(/[&<>]/g, (char) => `\\u${hex(char)}`),
    escaped,
  ];
}

function percentEncode(text: string): string {
  return text.replace(/[^\w.~-]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`);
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

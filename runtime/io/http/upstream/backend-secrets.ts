import { findKeyLabels, mayBeKey } from '../../../formats/url-text.ts';
import { BackendUrl, unescapeBytes } from './backend-url.ts';

const CREDENTIAL_NAME = /key|token|secret|auth|pass|sig|cred|cookie|session|jwt/i;
/** Most provider keys are long and mix letters with digits, unlike `ethereum-mainnet` or `application/json`. */
const KEY_LIKE = /^(?=.*[0-9])(?=.*[a-z])[\w.~+=%-]{16,}$/i;
/** A shorter credential, such as `test`, may also occur in a correct result. */
const MIN_DISTINCT_LENGTH = 8;
/** A word in a name such as `gravity-bridge-3`, `tokenBalances` or `11155111`. Results contain such names too. */
const WORD = /^(?:\d{0,11}|[A-Za-z][a-z]{0,14}(?:(?<=[a-z]{2})[A-Z][a-z]{2,14})*\d{0,2})$/;
/** A name of at least this length, or of three words, may be a key such as `brave-otter-mango`. */
const PASSPHRASE = /^.{16}|^[^-_.]+(?:[-_.][^-_.]+){2}/;
/** The forms of chain IDs: `gravity-bridge-3`, `evmos_9001-2`, `crypto-org-chain-mainnet-1`, `Binance-Chain-Tigris`. */
const CHAIN_ID = /^[a-z]+\d*(?:[-_][a-z]+\d*)?(?:[-_.]\d+)+$|(?:chain|(?:main|test|dev)net)\d*(?:[-_.]|$)/i;
/** A backend may quote only a part of a long key. `Redactor` finds a text of this length even inside a word. */
const EXCERPT_LENGTH = 16;
const EXCERPT_STEP = 4;
const LOOPBACK = /^(?:localhost|127\.[0-9.]+|\[::1\])$/;

/** The texts in a backend's configuration that must not reach a client, with one character per byte. */
export interface BackendSecrets {
  /** Credentials that no correct result contains. They are masked anywhere. */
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
  const distinct = [...certain, ...possible.filter((text) => !isName(text))];
  const credentials = new Set(distinct.flatMap(spellingsOf).filter(({ length }) => length >= MIN_DISTINCT_LENGTH));
  const rare = [...certain, ...possible].flatMap((text) => [...rareSpellingsOf(text), ...listExcerpts(text)]);
  const all = new Set(rare.flatMap(spellingsOf));
  return {
    credentials: [...credentials],
    shortCredentials: [...all.difference(credentials)],
    addresses: [...new Set(urls.filter((url) => !isLoopback(url)).flatMap(addressesOf))],
    loopbackAddresses: [...new Set(urls.filter(isLoopback).flatMap(addressesOf))],
  };
}

function searchUrl(text: string): Candidates {
  const { username, password, host, hostname, pathname, search } = new URL(text);
  const login = password === '' ? [username] : [password, `${username}:${password}`];
  const basic = new BackendUrl(text).authorization?.split(' ')[1] ?? '';
  const segments = pathname.split('/').filter(Boolean);
  const pairs = search.slice(1).split('&').map(splitPair);
  const keyPairs = pairs.filter(({ name, value }) => CREDENTIAL_NAME.test(name) || isKeyLike(value));
  const certain = [
    ...login,
    ...keyPairs.flatMap(({ name, value }) => [value, name + value]),
    ...segments.filter(isKeyLike),
  ];
  // Without a value, the name of a parameter is the key, perhaps with the padding of Base64.
  const names = pairs.flatMap(({ name, value }) =>
    /^=*$/.test(value) || !isName(name.slice(0, -1)) ? name.slice(0, -1) : [],
  );
  // The parser has put the host into lower case.
  const labels = findKeyLabels(hostname).flatMap((label) => [label, findAsWritten(text, label)]);
  const parts = [username, ...segments, ...pairs.map(({ value }) => value), ...names, ...labels];
  // A part such as `project:abc;v=1` or `key-abc123.json` is quoted in pieces.
  const fields = parts.flatMap((part) => part.split(/[;:,=@]/));
  const pieces = fields.flatMap((field) => field.split(/[-_.]/)).filter((piece) => !isName(piece));
  const possible = [...parts, ...fields, ...pieces].filter(mayBeKey);
  // A correct result may contain such a name, but not the whole URL.
  const target = pathname + search;
  const whole = possible.some((one) => isName(one) && target.includes(one)) ? [host + target] : [];
  return { certain: [...withDecoded(certain), basic], possible: withDecoded([...possible, ...whole]) };
}

/** For a path segment or a query value. Providers also select a chain there, by the ID that its results contain. */
function isKeyLike(text: string): boolean {
  if (!isName(text)) return KEY_LIKE.test(text);
  return PASSPHRASE.test(text) && mayBeKey(text) && !CHAIN_ID.test(text);
}

function isName(text: string): boolean {
  return text.split(/[-_.]/).every((word) => WORD.test(word));
}

function findAsWritten(text: string, lowerCase: string): string {
  const at = text.toLowerCase().indexOf(lowerCase);
  return at < 0 ? lowerCase : text.slice(at, at + lowerCase.length);
}

function listExcerpts(key: string): string[] {
  if (key.length < EXCERPT_LENGTH || !/^[\w-]+$/.test(key) || isName(key)) return [];
  const excerpts: string[] = [];
  for (let at = 0; at + EXCERPT_LENGTH < key.length; at += EXCERPT_STEP)
    excerpts.push(key.slice(at, at + EXCERPT_LENGTH));
  return [...excerpts, key.slice(-EXCERPT_LENGTH)];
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
  const isChainId = isName(value) && CHAIN_ID.test(value);
  if (!CREDENTIAL_NAME.test(name) && (isChainId || !KEY_LIKE.test(value))) return { certain: [], possible: [] };
  // The token after a scheme such as `Bearer`, and the values of cookies.
  const parts = /cookie/i.test(name) ? value.split(/;?\s*[^;=]+=/) : [value.split(' ').at(-1)!];
  return { certain: [value, ...parts], possible: [] };
}

/** A backend may echo a credential in a URL or in a JSON string. */
function spellingsOf(secret: string): string[] {
  const inJson = JSON.stringify(secret).slice(1, -1);
  return [secret, percentEncode(secret), inJson, inJson.replaceAll('/', '\\/')];
}

/** An error may also change the letter case, drop a UUID's dashes, or escape the text for HTML or as the JSON of Go, Python or PHP does. */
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
    ...(isName(secret) ? [] : [secret.replaceAll('-', '')]),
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

import { readSecretText } from '#keys/secret-file.ts';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import { findSecrets } from '#runtime/io/http/upstream/backend-secrets.ts';
import { HIDDEN } from '#runtime/logging/secrets.ts';
import type { EndpointConfig } from '../config.ts';

/** Servers accept about this much for all headers. */
const MAX_FILE_BYTES = 16_384;
/** A shorter value is no key, and hiding it would garble messages. */
const MIN_SECRET_CHARACTERS = 4;
const HEADER_LINE = /^([\w!$%&'*+.^`|~-]+):[ \t]*([!-~][\t -~]*)$/;
/** The HTTP client sets these, or cannot work with them. */
const RESERVED = /^(connection|content-.*|accept-encoding|expect|keep-alive|transfer-encoding|upgrade)$/;

export interface Credentials {
  /** Alternating names and values. */
  readonly headers: readonly string[];
  /** Hides them in an endpoint's text, which may quote the request. */
  redact(text: string): string;
  /** Hides only those that are too long to occur by chance, for text that the relayer also parses. */
  redactLong(text: string): string;
}

/** Reads an endpoint's login and headers. No error quotes a file. @throws CONFIG_*, KEY_FILE_PERMISSIONS */
export function readCredentials({ url, login_file, headers_file }: EndpointConfig): Credentials {
  const { host } = new URL(url);
  const headers = headers_file ? readHeaders(headers_file, host) : new Map<string, string>();
  const loginParts: string[] = [];
  if (login_file) {
    const login = readFile(login_file, `login_file of ${host}`).replace(/[\r\n]+$/, '');
    const [, user, password] = /^([^:\r\n]*):(.*)$/.exec(login) ?? [];
    if (user === undefined) throw invalid(login_file, 'write the login on one line, as user:password');
    if (headers.has('authorization')) throw invalid(headers_file!, 'remove either Authorization or login_file');
    headers.set('authorization', `Basic ${Buffer.from(login).toString('base64')}`);
    loginParts.push(login, password || user);
  }
  // Every value counts as a secret, whatever its header is called.
  const named = [...headers, ...loginParts.entries()].map(([name, value]) => [`secret-${name}`, value]);
  const { credentials, shortCredentials } = findSecrets([url], Object.fromEntries(named));
  const short = shortCredentials.filter(({ length }) => length >= MIN_SECRET_CHARACTERS);
  return { headers: [...headers].flat(), redact: hiding([...credentials, ...short]), redactLong: hiding(credentials) };
}

function hiding(secrets: readonly string[]): (text: string) => string {
  const longestFirst = secrets.toSorted((a, b) => b.length - a.length);
  return (text) => longestFirst.reduce((shown, secret) => shown.replaceAll(secret, HIDDEN), text);
}

function readHeaders(file: string, host: string): Map<string, string> {
  const headers = new Map<string, string>();
  for (const [i, line] of readFile(file, `headers_file of ${host}`).split('\n').entries()) {
    if (/^\s*(#|$)/.test(line)) continue;
    const found = HEADER_LINE.exec(line.trim());
    if (found === null) throw invalid(file, `line ${i + 1} must be "Name: value", in ASCII`);
    const name = found[1]!.toLowerCase();
    if (RESERVED.test(name)) throw invalid(file, `remove line ${i + 1}, because the relayer controls that header`);
    if (headers.has(name)) throw invalid(file, `remove line ${i + 1}, which repeats a header`);
    headers.set(name, found[2]!);
  }
  if (headers.size === 0) throw invalid(file, 'write at least one header, as "Name: value"');
  return headers;
}

function readFile(name: string, key: string): string {
  try {
    return readSecretText({ name, code: 'CONFIG_UNREADABLE', maxBytes: MAX_FILE_BYTES });
  } catch (error) {
    if (hasCode(error, 'KEY_FILE_PERMISSIONS')) throw error;
    // The path is not quoted, because the secret itself may have been given in its place.
    const fix = `must name a readable text file of at most ${MAX_FILE_BYTES} bytes`;
    throw new CodedError('CONFIG_UNREADABLE', `The ${key} ${fix} (${toErrorRecord(error).code}).`);
  }
}

function invalid(file: string, fix: string): CodedError {
  return new CodedError('CONFIG_INVALID', `${file}: ${fix}.`, { file });
}

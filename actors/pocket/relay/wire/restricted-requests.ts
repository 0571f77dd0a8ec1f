import { DIAGNOSTIC_EVENTS, subscribeEvents } from '../../api/routes/events.ts';
import { parseRpcBody, type RpcBody } from './json-rpc.ts';
import { decodeText } from './json-text.ts';
import { decodePercents, parseTarget } from './request-target.ts';
import { isRestricted, URI_METHODS } from './restricted-methods.ts';

/** The value of a `method` key in JSON, in lenient JSON or in a form. Nothing is captured if a comment hides it. */
const METHOD_VALUE =
  /(?:["']method["']|(?:^|[&;{,])\s{0,64}method)(?=\s*(?:\/[/*]|[:=][\s"'[\x85]*(?:\/[/*]|([\w.]+))))/gi;
/** C parsers end a string at NUL. */
const JSON_ESCAPE = /\\(?:u0000[^"]*|u([0-9a-f]{4})|[bfnrt])/gi;
const DIAGNOSTIC_QUERY = new RegExp(`(?:^|[&;])events[^&=]*=[^&]*\\b(?:${DIAGNOSTIC_EVENTS.join('|')})\\b`, 'i');
/** Stands for a method that cannot be read. No list can name it. */
const HIDDEN = 'a method behind a comment';

/** A request, with its calls if they have been parsed. */
interface Request {
  readonly path: string;
  readonly body: Uint8Array;
  readonly rpc?: RpcBody;
}

/**
 * Returns a restricted method or path that some backend could read from the request. Unlike an operator's lists, this
 * applies to every service, so it accepts any body that has no such method, whether it is JSON or not.
 * @param isLifted true for a name that `allowed_methods` names
 */
export function findRestricted(request: Request, isLifted: (name: string) => boolean): string | undefined {
  const isRefused = (name: string): boolean => name === HIDDEN || (isRestricted(name) && !isLifted(name));
  return findInTarget(request.path, isRefused, isLifted) ?? findInBody(request, isRefused);
}

function findInTarget(
  target: string,
  isRefused: (name: string) => boolean,
  isLifted: (name: string) => boolean,
): string | undefined {
  if (target === '/') return undefined;
  const { path, segments, query, queryMethods } = parseTarget(target);
  if (path.toLowerCase() === subscribeEvents.path && DIAGNOSTIC_QUERY.test(query) && !isLifted(path)) return path;
  const last = segments.at(-1) ?? '';
  // Words such as `send` and `generate` are ordinary in the URLs of REST APIs, and Bitcoin reads no method from a URL.
  const methods = [...(segments.length === 1 || URI_METHODS.has(last) ? [last] : []), ...queryMethods];
  return [path, ...methods.filter((name) => name.includes('_'))].find(isRefused);
}

/** The search is cheaper than parsing, and finds more. So a body is parsed only to clear a `method` in its params. */
function findInBody({ body, rpc }: Request, isRefused: (name: string) => boolean): string | undefined {
  if (body.length === 0) return undefined;
  if (rpc !== undefined && isPlain(rpc)) return findInCalls(rpc, isRefused);
  const found = searchText(decodeText(body), isRefused);
  if (found === undefined || rpc !== undefined) return found;
  const parsed = parseRpcBody(body);
  return isPlain(parsed) ? findInCalls(parsed, isRefused) : found;
}

/** True if every JSON parser finds the same methods. */
function isPlain({ form, calls }: RpcBody): boolean {
  return form !== 'opaque' && !calls.some(({ isAmbiguous }) => isAmbiguous);
}

function findInCalls({ calls }: RpcBody, isRefused: (name: string) => boolean): string | undefined {
  return calls.find(({ method }) => method !== null && isRefused(method))?.method ?? undefined;
}

/** Servers variously ignore what follows the first value, run several values, take a repeated key, or read UTF-16. */
function searchText(text: string, isRefused: (name: string) => boolean): string | undefined {
  let plain = text.includes('\0') ? text.replaceAll('\0', '') : text;
  if (plain.includes('\\')) plain = plain.replace(JSON_ESCAPE, decodeEscape);
  plain = decodePercents(plain);
  METHOD_VALUE.lastIndex = 0;
  for (let match = METHOD_VALUE.exec(plain); match !== null; match = METHOD_VALUE.exec(plain)) {
    const name = match[1] ?? HIDDEN;
    if (isRefused(name)) return name;
  }
  return undefined;
}

/** Some servers trim a method, so an escape that is no visible ASCII character is dropped. */
function decodeEscape(_escape: string, hex: string | undefined): string {
  const code = Number.parseInt(hex ?? '0', 16);
  return code > 0x20 && code < 0x7f ? String.fromCharCode(code) : '';
}

import { parseRpcBody, type RpcBody } from './json-rpc.ts';
import { findMethodAccess, isRestrictedPath } from './known-methods.ts';
import { HIDDEN_METHOD, searchMethods } from './method-search.ts';
import { NamePatterns, words } from './name-patterns.ts';
import { parseTarget } from './request-target.ts';

/** A Potoroo node's subscriptions are restricted only for its diagnostic events. */
const SUBSCRIBE_PATH = '/v1/subscribe';
const DIAGNOSTIC_QUERY = /(?:^|[&;])events[^&;=]*=[^&;]*\b(?:actor|node)\b/i;

/** No backend in the method table reads or submits with these. */
const CHANGING_HTTP_METHODS: ReadonlySet<string> = new Set(['DELETE', 'PATCH', 'PUT']);
/** Rails, Laravel and Express let a parameter replace the HTTP method. The headers that do so are never forwarded. */
const OVERRIDE_QUERY = /(?:^|[&;])[_.\s+]method=[\s+]*(delete|patch|put)\b/i;

/** CometBFT takes a method from the end of its path. */
const PATH_METHODS = new NamePatterns(words('dial_* unsafe_*'));
/** Words such as `send` and `list_items` are ordinary in the URLs of REST APIs. These are not. */
const NAMESPACED_METHODS = new NamePatterns(
  words(
    'admin_* anvil_* author_* debug_* dial_* engine_* eth_* evm_* hardhat_* miner_* offchain_* personal_* unsafe_*',
  ),
);
const CAMEL_CASE_METHOD = /^[a-z0-9]+_[a-z]+[A-Z]/;
/** The value of a `method` key that no server would run: a phrase, a JSON literal, or a harmless HTTP method. */
const NO_METHOD = /^(?:[a-z]+ \w.*|[\d.-]+|null|true|false|GET|HEAD|OPTIONS|POST|)$/i;
const HYPHEN = 0x2d;

/** A request, with its calls if they have been parsed. */
interface Request {
  readonly method: string;
  readonly path: string;
  readonly body: Uint8Array;
  readonly rpc?: RpcBody;
}

/** True for a name that `allowed_methods` names. */
type IsLifted = (name: string) => boolean;

/**
 * Returns a path, an HTTP method or a JSON-RPC method that needs `allowed_methods`, if some backend could read one from
 * the request. Unlike an operator's lists, this applies to every service, so it accepts any body that has no such
 * method, whether it is JSON or not.
 */
export function findRestricted(request: Request, isLifted: IsLifted): string | undefined {
  const isRefused = (name: string): boolean =>
    name === HIDDEN_METHOD || (findMethodAccess(name) === undefined && !NO_METHOD.test(name) && !isLifted(name));
  return findInTarget(request, isRefused, isLifted) ?? findInBody(request, isRefused);
}

/**
 * Returns the request's path if it is restricted once it is appended to a backend's URL, as `/pull` is to `/api`.
 */
export function findRestrictedBelow(
  url: { toTarget(path: string): string },
  { method, path: target }: Pick<Request, 'method' | 'path'>,
  isLifted: IsLifted,
): string | undefined {
  const { path } = parseTarget(target);
  if (path === '/' || isLifted(path)) return undefined;
  const whole = parseTarget(url.toTarget(target));
  return isRestrictedTarget(method, whole.path, whole.query) && !isLifted(whole.path) ? path : undefined;
}

function isRestrictedTarget(httpMethod: string, path: string, query: string): boolean {
  return isRestrictedPath(httpMethod, path) || (path.toLowerCase() === SUBSCRIBE_PATH && DIAGNOSTIC_QUERY.test(query));
}

function findInTarget(request: Request, isRefused: (name: string) => boolean, isLifted: IsLifted): string | undefined {
  if (request.path === '/' && request.method === 'POST') return undefined;
  const { path, segments, query, queryMethods } = parseTarget(request.path);
  const httpMethod = OVERRIDE_QUERY.exec(query)?.[1]?.toUpperCase() ?? request.method;
  if (!isLifted(path)) {
    if (isRestrictedTarget(httpMethod, path, query)) return path;
    if (CHANGING_HTTP_METHODS.has(httpMethod) && !isLifted(httpMethod)) return httpMethod;
  }
  const last = segments.at(-1) ?? '';
  const names = [...(segments.length === 1 || PATH_METHODS.has(last) ? [last] : []), ...queryMethods];
  return names.find((name) => isNamespaced(name) && isRefused(name));
}

function isNamespaced(name: string): boolean {
  return NAMESPACED_METHODS.has(name) || CAMEL_CASE_METHOD.test(name);
}

/** The search is cheaper than parsing, and finds more. So a body is parsed only to clear a `method` in its params. */
function findInBody({ body, rpc }: Request, isRefused: (name: string) => boolean): string | undefined {
  if (body.length === 0) return undefined;
  if (rpc !== undefined && isPlain(rpc)) return findInCalls(rpc, isRefused);
  // No JSON parser reads past the first line of a multipart upload, whose files may contain anything.
  if (body[0] === HYPHEN && body[1] === HYPHEN)
    return searchMethods(body, (name) => isNamespaced(name) && isRefused(name));
  const found = searchMethods(body, isRefused);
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

import { parseRpcBody, type RpcBody } from './json-rpc.ts';
import { HIDDEN_METHOD, searchMethods } from './method-search.ts';
import { parseTarget } from './request-target.ts';
import { isRestricted, URI_METHODS } from './restricted-methods.ts';

/** A Potoroo node's subscriptions are restricted only for its diagnostic events. */
const SUBSCRIBE_PATH = '/v1/subscribe';
const DIAGNOSTIC_QUERY = /(?:^|[&;])events[^&;=]*=[^&;]*\b(?:actor|node)\b/i;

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
  const isRefused = (name: string): boolean => name === HIDDEN_METHOD || (isRestricted(name) && !isLifted(name));
  return findInTarget(request.path, isRefused, isLifted) ?? findInBody(request, isRefused);
}

function findInTarget(
  target: string,
  isRefused: (name: string) => boolean,
  isLifted: (name: string) => boolean,
): string | undefined {
  if (target === '/') return undefined;
  const { path, segments, query, queryMethods } = parseTarget(target);
  if (path.toLowerCase() === SUBSCRIBE_PATH && DIAGNOSTIC_QUERY.test(query) && !isLifted(path)) return path;
  const last = segments.at(-1) ?? '';
  // Words such as `send` and `generate` are ordinary in the URLs of REST APIs, and Bitcoin reads no method from a URL.
  const methods = [...(segments.length === 1 || URI_METHODS.has(last) ? [last] : []), ...queryMethods];
  return [path, ...methods.filter((name) => name.includes('_'))].find(isRefused);
}

/** The search is cheaper than parsing, and finds more. So a body is parsed only to clear a `method` in its params. */
function findInBody({ body, rpc }: Request, isRefused: (name: string) => boolean): string | undefined {
  if (body.length === 0) return undefined;
  if (rpc !== undefined && isPlain(rpc)) return findInCalls(rpc, isRefused);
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

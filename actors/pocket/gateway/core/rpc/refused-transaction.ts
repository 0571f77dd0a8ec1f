import type { ParsedRequest } from '#actors/pocket/relay/wire/json-rpc.ts';
import { findMethodAccess, findPathAccess } from '#actors/pocket/relay/wire/known-methods.ts';
import { parseTarget } from '#actors/pocket/relay/wire/request-target.ts';
import type { HttpResponse } from '#chain/relays/relay.ts';
import { BACKEND_ERRORS, classifyError } from './error-kind.ts';
import { readResponses } from './rpc-exchange.ts';

const REFUSING_STATUSES: ReadonlySet<number> = new Set([401, 402, 403, 429]);

/** If a request has only signed transactions and the backend has taken none, returns the reason. Another may take them. */
export function findTransactionRefusal(request: ParsedRequest, { status, body }: HttpResponse): string | undefined {
  if (!isSigned(request)) return undefined;
  const responses = readResponses(body, request.rpc.isBatch);
  if (responses.some(({ json }) => json.result)) return undefined;
  if (REFUSING_STATUSES.has(status)) return 'BACKEND_REFUSED';
  const [kind, ...others] = new Set(responses.map(({ json }) => classifyError(null, json.error)));
  const isRefusal = kind === 'quota' || kind === 'unsupported' || kind === 'syncing';
  return isRefusal && others.length === 0 ? BACKEND_ERRORS[kind] : undefined;
}

/** A chain executes a signed transaction once, so it does no harm if a refusal was false. Other writes could. */
function isSigned({ method: httpMethod, path: target, rpc }: ParsedRequest): boolean {
  if (rpc.form === 'json-rpc')
    return rpc.calls.every(({ method, isAmbiguous }) => !isAmbiguous && findMethodAccess(method ?? '') === 'submits');
  const { path } = parseTarget(target);
  // CometBFT serves each method as `GET /method`.
  return (findPathAccess(httpMethod, path) ?? findMethodAccess(path.slice(1))) === 'submits';
}

import type { ParsedRequest } from '#actors/pocket/relay/wire/json-rpc.ts';
import { findMethodAccess, findPathAccess, isSafeHttpMethod } from '#actors/pocket/relay/wire/known-methods.ts';
import type { NamePatterns } from '#actors/pocket/relay/wire/name-patterns.ts';
import { parseTarget } from '#actors/pocket/relay/wire/request-target.ts';

/** Some chains write by GET, as in CometBFT's /broadcast_tx_sync and /unsafe_flush_mempool. */
const ACTION =
  /broadcast|send|submit|push|publish|inject|execute|create|sign|transfer|withdraw|faucet|airdrop|unsafe|dial/i;

/**
 * True if the request is known to change nothing, so that it may be sent more than once.
 * @param configured the service's `read_methods`
 */
export function isRead({ method, path: target, rpc }: ParsedRequest, configured: NamePatterns): boolean {
  const isListed = (name: string): boolean => findMethodAccess(name) === 'reads' || configured.has(name);
  const { path, segments, queryMethods, query } = parseTarget(target);
  const isSafeMethod = isSafeHttpMethod(method);
  const isListedPath = (): boolean => findPathAccess(method, path) === 'reads' || configured.has(path);
  if ((!isSafeMethod && method !== 'POST') || !queryMethods.every(isListed)) return false;
  if (rpc.form === 'json-rpc') {
    const areReads = rpc.calls.every((call) => !call.isAmbiguous && call.method !== null && isListed(call.method));
    return areReads && (!ACTION.test(path) || isListedPath());
  }
  if (path !== '/' && isListedPath()) return true;
  if (!isSafeMethod || rpc.form !== 'empty') return false;
  if (segments.length === 1 && isListed(segments[0]!)) return true;
  // HTTP defines GET as safe. That is relied on only if the request has no arguments and names no action.
  return query === '' && !ACTION.test(path);
}

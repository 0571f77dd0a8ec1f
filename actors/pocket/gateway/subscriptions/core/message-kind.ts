import type { RpcBody, RpcCall } from '#actors/pocket/relay/wire/json-rpc.ts';
import { isShallow } from '../../core/rpc/json-depth.ts';

/**
 * How a client's WebSocket message is served:
 * - `managed`: it contains `eth_subscribe` or `eth_unsubscribe`, which the gateway handles itself;
 * - `stateless`: any servicer can answer it, so it is relayed like an HTTP request;
 * - `tunnel`: it may depend on earlier messages, so it goes to one backend WebSocket.
 */
export type MessageKind = 'managed' | 'stateless' | 'tunnel';

/** The gateway keeps the params of each subscription. This is room for a filter of a thousand addresses. */
export const MAX_CALL_LENGTH = 65_536;
const ETHEREUM_METHOD = /^(?:eth|net|web3|debug|trace|txpool)_|^rpc_modules$/;
const STATEFUL_METHOD = /subscri|watch|follow/i;

/** @param isEthereum true if the client has called Ethereum methods before. Chains add their own namespaces. */
export function classifyMessage({ form, calls }: RpcBody, isEthereum: boolean): MessageKind {
  if (form !== 'json-rpc') return 'tunnel';
  if (calls.some(isManagedCall)) return 'managed';
  const methods = calls.flatMap(({ method }) => method ?? []);
  if (methods.some((method) => STATEFUL_METHOD.test(method))) return 'tunnel';
  return isEthereum || methods.some((method) => ETHEREUM_METHOD.test(method)) ? 'stateless' : 'tunnel';
}

/** True for JSON-RPC calls whose names suggest no subscription. */
export function isPlainCall(rpc: RpcBody): boolean {
  return classifyMessage(rpc, true) === 'stateless';
}

export function isManagedCall({ method }: RpcCall): boolean {
  return method === 'eth_subscribe' || method === 'eth_unsubscribe';
}

export function hasValidParams({ params, text }: RpcCall): boolean {
  return Array.isArray(params) && typeof params[0] === 'string' && text.length <= MAX_CALL_LENGTH && isShallow(params);
}

import type { ParsedRequest } from '#actors/pocket/relay/wire/json-rpc.ts';
import { words } from '#actors/pocket/relay/wire/name-patterns.ts';
import type { HttpResponse } from '#chain/relays/relay.ts';
import { BACKEND_ERRORS, classifyError } from './error-kind.ts';
import { readResponses } from './rpc-exchange.ts';

/** A chain executes a signed transaction once, so it does no harm if a refusal was false. Other writes could. */
const SIGNED_METHODS: ReadonlySet<unknown> = new Set(
  words(`eth_sendRawTransaction eth_sendRawTransactionSync sendTransaction sendrawtransaction broadcast_tx_async
  broadcast_tx_commit broadcast_tx_sync Filecoin.MpoolPush`),
);
const SIGNED_PATH = /^\/(?:broadcast_tx_(?:a?sync|commit)\?|cosmos\/tx\/v1beta1\/txs$)/;
const REFUSING_STATUSES: ReadonlySet<number> = new Set([401, 402, 403, 429]);

/** If a request has only signed transactions and the backend has taken none, returns the reason. Another may take them. */
export function findTransactionRefusal(
  { path, rpc }: ParsedRequest,
  { status, body }: HttpResponse,
): string | undefined {
  const isSigned =
    rpc.form === 'json-rpc'
      ? rpc.calls.every(({ method, isAmbiguous }) => SIGNED_METHODS.has(method) && !isAmbiguous)
      : SIGNED_PATH.test(path);
  if (!isSigned) return undefined;
  const responses = readResponses(body, rpc.isBatch);
  if (responses.some(({ json }) => json.result)) return undefined;
  if (REFUSING_STATUSES.has(status)) return 'BACKEND_REFUSED';
  const [kind, ...others] = new Set(responses.map(({ json }) => classifyError(null, json.error)));
  const isRefusal = kind === 'quota' || kind === 'unsupported' || kind === 'syncing';
  return isRefusal && others.length === 0 ? BACKEND_ERRORS[kind] : undefined;
}

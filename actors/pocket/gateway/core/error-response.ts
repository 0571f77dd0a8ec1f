import type { RpcBody } from '#actors/pocket/relay/wire/json-rpc.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { GATEWAY_ERRORS, type GatewayErrorCode, toGatewayHttpStatus } from '../errors.ts';

/** Maps error codes of lower layers to the gateway's. */
const CODES: Readonly<Record<string, GatewayErrorCode>> = {
  BODY_TOO_LARGE: 'GATEWAY_BODY_TOO_LARGE',
  SERVER_FULL: 'GATEWAY_FULL',
  RELAY_MALFORMED: 'GATEWAY_REQUEST_INVALID',
};
/** Client libraries act on these codes: -32601 is "method not found" and -32005 is "limit exceeded" (EIP-1474). */
const RPC_CODES: Readonly<Record<string, number>> = {
  GATEWAY_METHOD_DENIED: -32_601,
  GATEWAY_BATCH_TOO_LARGE: -32_600,
  GATEWAY_ANSWER_TOO_LARGE: -32_005,
  GATEWAY_PRICE_TOO_HIGH: -32_005,
};
const SERVER_ERROR = -32_000;

export interface ErrorResponse {
  /** 500 for an error that is not the gateway's own, which is a bug and should be logged. */
  readonly status: number;
  readonly code: string;
  /** JSON that suits both plain HTTP and JSON-RPC clients. A batch gets an error for each call that has an id. */
  readonly text: string;
}

/** @param rpc the request's body, if it has been read */
export function toErrorResponse(error: unknown, rpc?: RpcBody): ErrorResponse {
  const record = toErrorRecord(error);
  const mapped = CODES[record.code];
  const code = mapped ?? record.code;
  const status = toGatewayHttpStatus(code);
  const limit = record.code === 'SERVER_FULL' ? ` The limit is gateway.${record.data.key}.` : '';
  const known = mapped === undefined ? record.message : GATEWAY_ERRORS[mapped] + limit;
  const message = status === 500 ? "Internal error. See the gateway's log." : known;
  const fields = JSON.stringify({
    error: { code: RPC_CODES[code] ?? SERVER_ERROR, message: `${code}: ${message}` },
    code,
    message,
  });
  const format = (id: string): string => `{"jsonrpc":"2.0","id":${id},${fields.slice(1)}`;
  const ids = rpc?.form === 'json-rpc' ? rpc.calls.flatMap(({ id }) => id ?? []) : [];
  if (ids.length === 0) return { status, code, text: format('null') };
  return {
    // Indexers narrow their range on an ordinary JSON-RPC error. ethers does not read the body of any other status.
    status: code === 'GATEWAY_ANSWER_TOO_LARGE' ? 200 : status,
    code,
    text: rpc?.isBatch ? `[${ids.map(format).join(',')}]` : format(ids[0]!),
  };
}

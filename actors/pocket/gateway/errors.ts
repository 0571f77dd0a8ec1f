import { CodedError } from '#runtime/errors.ts';

/** Errors that the gateway returns to its clients. */
export const GATEWAY_ERRORS = {
  GATEWAY_ROUTE_UNKNOWN:
    'Unknown route (404). Use /v1/<service>/<path>, where the service ID is four letters or digits.',
  GATEWAY_KEY_UNKNOWN:
    'The API key is missing or unknown (401). Send it in the `x-api-key` header, as `?api_key=` in the URL, or as the password of basic authentication.',
  GATEWAY_BUDGET_SPENT: "The API key's budget of compute units does not cover the request (402).",
  GATEWAY_KEY_LIMIT_REACHED:
    'The API key has too many requests, WebSockets or streams open (429). Close one, or retry.',
  GATEWAY_ORIGIN_DENIED: "The web page's origin is not in gateway.cors_origins (403).",
  GATEWAY_HOST_DENIED:
    "The Host header is not allowed without an API key (403). Use the gateway's IP address, or add its own origin, such as https://gateway.example.org, to gateway.cors_origins.",
  GATEWAY_METHOD_DENIED: 'The method or path is not available through this gateway (403).',
  GATEWAY_RATE_EXCEEDED: 'The rate limit is exceeded (429). Retry in a second.',
  GATEWAY_BODY_TOO_LARGE: 'The request body exceeds gateway.max_body_bytes (413).',
  GATEWAY_BATCH_TOO_LARGE: 'The batch has more calls than gateway.max_batch_calls (413). Split it.',
  GATEWAY_PRICE_TOO_HIGH:
    "At the service's prices, the request costs more compute units than gateway.max_compute_units (413). Split it if it is a batch.",
  GATEWAY_ENCODING_UNSUPPORTED: 'The content-encoding of the request is not supported (415). Use gzip, deflate or br.',
  GATEWAY_REQUEST_INVALID:
    'The request cannot be relayed (400): its method, its path or a header is malformed or not allowed.',
  GATEWAY_ANSWER_TOO_LARGE: 'The response is too large. Request less data, such as a smaller block range.',
  GATEWAY_SERVICER_UNKNOWN:
    'The servicer in the `relay-servicer` header is not in the current session, or the gateway does not use it (409).',
  GATEWAY_TOO_MANY_SUBSCRIPTIONS:
    'The connection has gateway.max_subscriptions subscriptions. Unsubscribe from one, or open another connection.',
  GATEWAY_EVENTS_LOST:
    'No servicer could continue the subscriptions (WebSocket close code 1013). Connect again, and fetch the events that you missed.',
  GATEWAY_BLOCK_UNAVAILABLE: 'No servicer that has the block is available (503). Retry in a second.',
  GATEWAY_FULL: 'The gateway is overloaded (503). Retry in a second.',
  GATEWAY_NO_SESSION: 'The application has no usable session for this service (502).',
  GATEWAY_NO_ANSWER: 'No servicer returned a valid response (502).',
  GATEWAY_CANCELLED: 'The client disconnected before its response was ready (499 in the metrics).',
  RELAY_ANSWER_INVALID:
    "A servicer's response has an invalid signature, status or headers, or belongs to other relays (502).",
} as const;

/** What the gateway finds wrong with a backend. They appear in its log, and as a servicer's last failure. */
export const GATEWAY_BACKEND_ERRORS = {
  ANSWER_FAULTY: 'The response does not answer the request, or the backend refused a subscription.',
  BACKEND_REFUSED: "The backend rejected the servicer's key or path, or limited its rate.",
  BACKEND_QUOTA_SPENT: "The servicer's quota at its backend is spent.",
  BACKEND_LACKS_METHOD: 'The backend does not support the method.',
  BACKEND_LACKS_STATE: 'The backend has pruned the requested state.',
  BACKEND_NOT_SYNCED: 'The backend is still syncing.',
  BACKEND_ONLY_FAILS: 'The backend returned an error where another one had a result.',
  BACKEND_WRONG_CHAIN: "The backend has not shown the service's chain ID.",
  BACKEND_TOO_FAR_AHEAD: 'The backend reports a height too far above those of the others.',
  CHAIN_ID_UNKNOWN: 'The backend has not reported a chain ID.',
  SERVICE_ERROR: 'The service returned a JSON-RPC error to a call that the gateway made or handles itself.',
  CHAINS_DIFFER: 'The URLs of `gateway local` are on several chains, and none is known to be the right one.',
  OTHER_CHAIN: 'The URL is on another chain than the one that `gateway local` serves.',
  OTHER_BLOCKS:
    "The URL's chain has the right name, but other blocks: it is another coin, a fork or a second test network.",
  RETRY_AFTER: 'The URL has asked for a pause with the header Retry-After, which has not ended.',
  NOT_JSON_RPC: 'The URL answered a check with something else than JSON-RPC, such as a web page.',
  METHOD_NOT_FOUND: 'The URL lacks the method that names its chain, such as eth_chainId.',
  UNEXPECTED_RESULT: 'The URL answered a check with something else than a chain ID or a height.',
  QUOTA_SPENT: "The URL answered a check with an error about the provider's quota.",
  RPC_ERROR:
    'The URL answered a check with an error, which is usually about its key. Call it directly to read the error.',
} as const;

export type GatewayErrorCode = keyof typeof GATEWAY_ERRORS;

const STATUS: Readonly<Record<GatewayErrorCode, number>> = {
  GATEWAY_ROUTE_UNKNOWN: 404,
  GATEWAY_KEY_UNKNOWN: 401,
  GATEWAY_BUDGET_SPENT: 402,
  GATEWAY_KEY_LIMIT_REACHED: 429,
  GATEWAY_ORIGIN_DENIED: 403,
  GATEWAY_HOST_DENIED: 403,
  GATEWAY_METHOD_DENIED: 403,
  GATEWAY_RATE_EXCEEDED: 429,
  GATEWAY_BODY_TOO_LARGE: 413,
  GATEWAY_BATCH_TOO_LARGE: 413,
  GATEWAY_PRICE_TOO_HIGH: 413,
  GATEWAY_ENCODING_UNSUPPORTED: 415,
  GATEWAY_REQUEST_INVALID: 400,
  GATEWAY_ANSWER_TOO_LARGE: 422,
  GATEWAY_SERVICER_UNKNOWN: 409,
  GATEWAY_TOO_MANY_SUBSCRIPTIONS: 429,
  GATEWAY_EVENTS_LOST: 502,
  GATEWAY_BLOCK_UNAVAILABLE: 503,
  GATEWAY_FULL: 503,
  GATEWAY_NO_SESSION: 502,
  GATEWAY_NO_ANSWER: 502,
  GATEWAY_CANCELLED: 499,
  RELAY_ANSWER_INVALID: 502,
};

export function toGatewayHttpStatus(code: string): number {
  return (STATUS as Readonly<Record<string, number>>)[code] ?? 500;
}

/** Ends every error for a request that may have written something. */
export const MAY_BE_EXECUTED = 'The request may have been executed.';

/** @param detail appended to the code's standard message */
export function gatewayError(code: GatewayErrorCode, detail = ''): CodedError {
  return new CodedError(code, `${GATEWAY_ERRORS[code]} ${detail}`.trimEnd());
}

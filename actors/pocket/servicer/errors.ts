import { CodedError } from '#runtime/errors.ts';

/** Reasons for rejecting a whole batch. Single relays are rejected with a number: see docs/reference/servicer.md. */
export const SERVICER_ERRORS = {
  RELAY_TOO_LARGE: 'The batch exceeds servicer.max_body_bytes (413). Send fewer relays per batch.',
  RELAY_MALFORMED: 'The request body is not a valid batch of relays (400).',
  RELAY_WRONG_SERVICER: 'This process does not have the key of the servicer that the batch is addressed to (421).',
  RELAY_SERVICE_UNKNOWN: 'The servicer has no backend for this service (404).',
  RELAY_NODE_BEHIND: "The servicer's node is unreachable or has no recent block (503). Try another servicer.",
  RELAY_SESSION_UNKNOWN: 'The session has not started yet, or no session starts at this height (409).',
  RELAY_SESSION_OVER: 'The session has ended (410). Fetch the current session.',
  RELAY_APPLICATION_UNKNOWN: 'The application was not staked for the service when the session began (403).',
  RELAY_NOT_IN_SESSION: 'The servicer is not assigned to this session (403).',
  RELAY_SIGNER_UNKNOWN:
    'The batch is not signed by the application or by a gateway that it had delegated to when the session began (403).',
  RELAY_SIGNATURE_INVALID: "The batch's signature is invalid (403).",
  RELAY_NOT_RECORDED: 'The servicer could not record the relays, so it withheld the responses (503).',
  RELAY_STORE_DOWN:
    'The servicer cannot reach its Valkey server, so it served none of the relays (503). Try another servicer.',
  RELAY_STORE_FULL:
    "The servicer's Valkey server is out of memory, so it served none of the relays (503). Try another servicer.",
  RELAY_SERVER_FULL: 'The servicer is overloaded (503). Try another servicer.',
  RELAY_SERVICER_STOPPING: 'The servicer is shutting down and takes no more relays (503). Try another servicer.',
  RELAY_ROUTE_UNKNOWN: 'Unknown route (404). Send relays to POST /v1/relays.',
} as const;

export const BACKEND_ERRORS = {
  BACKEND_CA_UNREADABLE: "A service's ca_file is missing or contains no certificate. Point it to a PEM file.",
} as const;

export type ServicerErrorCode = keyof typeof SERVICER_ERRORS;

const STATUS: { readonly [code in ServicerErrorCode]?: number } = {
  RELAY_TOO_LARGE: 413,
  RELAY_MALFORMED: 400,
  RELAY_WRONG_SERVICER: 421,
  RELAY_SERVICE_UNKNOWN: 404,
  RELAY_NODE_BEHIND: 503,
  RELAY_SESSION_UNKNOWN: 409,
  RELAY_SESSION_OVER: 410,
  RELAY_APPLICATION_UNKNOWN: 403,
  RELAY_NOT_IN_SESSION: 403,
  RELAY_SIGNER_UNKNOWN: 403,
  RELAY_SIGNATURE_INVALID: 403,
  RELAY_NOT_RECORDED: 503,
  RELAY_STORE_DOWN: 503,
  RELAY_STORE_FULL: 503,
  RELAY_SERVER_FULL: 503,
  RELAY_SERVICER_STOPPING: 503,
  RELAY_ROUTE_UNKNOWN: 404,
};

/** The HTTP status for an error code; 500 for an internal error. */
export function toServicerHttpStatus(code: string): number {
  return (STATUS as Readonly<Record<string, number>>)[code] ?? 500;
}

export function createServicerError(code: ServicerErrorCode, detail = ''): CodedError {
  return new CodedError(code, detail === '' ? SERVICER_ERRORS[code] : `${SERVICER_ERRORS[code]} ${detail}`);
}

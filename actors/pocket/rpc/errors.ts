/**
 * Error codes of the HTTP API. Every HTTP error body is {code, message}, and has the first status that the code's
 * description names. A code without one only ends a subscription.
 */
export const RPC_ERRORS = {
  BODY_NOT_JSON: 'The body is not valid JSON (400). Send one JSON object.',
  INVALID_REQUEST: 'The body or query string has an invalid field (400). The message names the field.',
  ADDRESS_INVALID: 'A Bech32 address is mistyped, or belongs to another network (400).',
  HEX_INVALID: 'A hex string is malformed (400).',
  BAD_HTTP: 'The request is not valid HTTP, or its headers are too large (400, 431).',
  REQUEST_TIMEOUT: 'The request was not received in time, and was not executed (408). Repeat it.',
  ROUTE_NOT_FOUND: 'No such path or method (404). See /v1/openapi.json.',
  BLOCK_NOT_FOUND: 'No block is committed at this height yet, or no stored block has this hash (404).',
  HEIGHT_PRUNED:
    'This node has pruned the height, or started from a later snapshot (410). The message names the first height that it has.',
  PROOF_PRUNED:
    'The state at this height is no longer kept for proofs (410). The message names the oldest available height.',
  IBC_STATE_EMPTY: 'The chain has no IBC state at this height, so there is nothing to prove (404).',
  TX_NOT_FOUND: 'No committed transaction has this hash (404).',
  PACKET_NOT_FOUND:
    'This chain has not sent, or has not received, the IBC packet with this channel and sequence (404).',
  ACTOR_NOT_FOUND: 'No actor of this type with this address is staked at this height (404).',
  RELAYS_NOT_BEGUN: 'Relays are not enabled on this network, or not yet active (404).',
  SESSION_UNKNOWN: 'The session at this height is already settled or has not started (404).',
  SESSION_APPLICATION_UNKNOWN: 'The application was not staked for the service when the session started (404).',
  SESSION_EMPTY: 'No servicer was staked for the service when the session started (404).',
  GROUP_UNKNOWN: 'No group has this address (404).',
  PROPOSAL_UNKNOWN: 'The group has no open proposal with this ID (404).',
  REFERENDUM_UNKNOWN: 'No referendum with this ID was submitted up to this height (404).',
  SERVICE_UNKNOWN: 'Nobody has added a service with this ID, and no relays were paid for it recently (404).',
  EPOCH_NOT_FOUND: 'The network has no epochs at this height. They begin with protocol version 5 (404).',
  PARAM_NOT_FOUND: 'The network has no governance parameter of this name (404).',
  STATE_FILE_NOT_FOUND: 'The node has no genesis state file (404). If its genesis file names one, use another node.',
  PAGE_NOT_FOUND: 'The page number is past the last page (404).',
  PAGE_TOO_LARGE: 'The IBC transactions on the page exceed 8 MB (400). A per_page of 30 always fits.',
  DRY_RUN_UNSUPPORTED: 'Claims, reports, proofs, evidence and transactions above 16 KiB have no dry run (400).',
  BODY_TOO_LARGE: 'The body exceeds the limit of the route (413). Send less at once, such as a smaller batch.',
  UNSUPPORTED_MEDIA_TYPE:
    'The content type is not application/json (415). Send the header content-type: application/json.',
  ORIGIN_FORBIDDEN:
    'This origin or host name may not subscribe or read node diagnostics (403). Add the origin to rpc.cors_origins. Diagnostics are never served through a proxy.',
  REPORT_MISSING: 'No crash report has this name (404). /v1/node/crashes lists the stored reports.',
  REPORT_UNREADABLE:
    'The crash report is corrupt or has an unsupported version (500). Inspect the file in the home directory.',
  CHECKPOINT_NOT_FOUND:
    'The node has no complete IBC checkpoint of this height (404). It now asks its peers for it, so retry in a few seconds.',
  SUBSCRIBER_TOO_SLOW:
    'The subscriber read too slowly and was disconnected. Resubscribe to fewer events, starting at the height in `from`.',
  SERVER_STOPPING: 'The node or its HTTP API is shutting down. Resubscribe shortly, starting at the height in `from`.',
  RPC_BUSY: 'Too many requests in flight (503). Retry after the time in `retry-after`.',
  RPC_STOPPING: 'The node is shutting down (503). Retry after it restarts, or use another node.',
  BACKPRESSURE: 'The mempool is overloaded or restarting (503). Submit the same bytes again.',
  NOT_READY: 'The node is live but not ready: it is syncing, or one of its actors is restarting (503).',
  ACTOR_RESTARTED: 'The actor that handles this request is restarting (503). Retry the request.',
  CONSENSUS_STARTING:
    'Consensus is starting, or is waiting for a remote signer that this node has never reached (503). The message says which.',
  MAILBOX_FULL: 'The actor that handles this request is overloaded (503). Retry the request.',
  DEAD_LETTER:
    'This request crashed an actor twice and is rejected for ten minutes (422). Do not retry it. Report it as a bug.',
  DEADLINE_EXCEEDED: 'The actor that handles this request timed out (504). Retry the request.',
  DATABASE_UNAVAILABLE: 'The database is down or not initialized yet (503). The API recovers when the database does.',
  STORAGE_UNAVAILABLE:
    'The node cannot write to its disk, so it accepts no transactions (503). Submit the same bytes later, or to another node.',
  QUERY_TIMEOUT: 'The query ran longer than rpc.statement_timeout_ms (504). Request less data.',
  INTERNAL_ERROR: 'Internal error (500). See the node log for details.',
} as const;

/** The HTTP status of a code; 500 for an unknown code. */
export function getHttpStatus(code: string): number {
  const description = (RPC_ERRORS as Readonly<Record<string, string>>)[code] ?? '';
  return Number(/\((\d{3})\b/.exec(description)?.[1] ?? 500);
}

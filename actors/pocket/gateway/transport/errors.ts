/** Why a single relay or a stream failed. Clients see these codes as the last failure in a gateway's error. */
export const RELAY_TRANSPORT_ERRORS = {
  RELAY_CANCELLED: 'The client left, or another servicer answered first.',
  RELAY_NO_ROOM:
    'The answer did not fit into servicer.max_buffered_bytes, max_streams or the response to its batch. It was not paid. Retry shortly.',
  RELAY_STREAMS_UNSUPPORTED:
    'The servicer accepts no WebSocket on /v1/relays. Its operator must upgrade it, or let its reverse proxy forward upgrades.',
  RELAY_BACKEND_CLOSED: "The servicer's backend closed the stream or WebSocket.",
  RELAY_BACKEND_BROKEN: "The servicer's connection to its backend broke during a stream.",
  RELAY_STREAM_UNPAID: 'The servicer ended a stream because a payment was missing. Open a new stream.',
  RELAY_STREAM_STALLED: 'The servicer ended a stream because its client read nothing for a minute.',
} as const;

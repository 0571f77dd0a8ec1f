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
  RELAY_REPEATED: 'The servicer has already received this relay. Sign a new one.',
  RELAY_UNITS_TOO_LOW: 'The relay pays fewer compute units than its request costs.',
  RELAY_ALLOWANCE_SPENT:
    "The application's allowance at this servicer is spent for the session. Use another servicer, or stake more.",
  RELAY_BUSY: "The servicer has reached the service's max_queue or max_streams. Try another servicer.",
  RELAY_BACKEND_DOWN: 'The servicer cannot reach its backend. The request was not executed.',
  RELAY_BACKEND_TIMEOUT: "The servicer's backend timed out or broke off. It may have executed the request.",
  RELAY_ANSWER_TOO_LARGE: 'The response exceeds a size limit. The request may have been executed. Ask for less data.',
  RELAY_REQUEST_FORBIDDEN:
    "The servicer does not forward this method or path. One that is not known to read or to submit something already signed must be named in the servicer's allowed_methods.",
  RELAY_STREAM_INTERVAL:
    'A faulty servicer answered with the code that signs a part of a stream. Try another servicer.',
  RELAY_STREAM_END: 'A faulty servicer answered with the code that signs the end of a stream. Try another servicer.',
} as const;

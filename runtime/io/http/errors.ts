/** Error codes of the HTTP client and server that carry relays. */
export const HTTP_ERRORS = {
  HTTP_UNREACHABLE: 'The connection to a server failed. The request was not sent.',
  HTTP_ADDRESS_BLOCKED:
    'A staked URL resolves to a loopback, private or link-local address on a public network. If you trust the servicer, add it to gateway.allowed_private_addresses.',
  HTTP_TIMEOUT: 'A server did not respond before the timeout.',
  HTTP_TOO_LARGE: "A server's response exceeds the size limit.",
  HTTP_NO_ROOM: "A server's response does not fit into the memory for responses (max_buffered_bytes).",
  HTTP_BROKEN: 'A server closed the connection or violated HTTP before its response was complete.',
  HTTP_ABORTED: 'A request was aborted, because its caller no longer needs the response.',
  PROXY_INVALID: 'HTTP_PROXY or HTTPS_PROXY is not an http:// or https:// URL.',
  PROXY_FAILED: 'The proxy in HTTP_PROXY or HTTPS_PROXY is unreachable, or refused to open a connection.',
  BODY_TOO_LARGE: 'The request body exceeds the size limit.',
  SERVER_FULL: 'Too many requests are in progress. Retry in a second.',
  NODE_ANSWER: 'The response is an error without a code, or is not what a Potoroo node returns. Check the URL.',
} as const;

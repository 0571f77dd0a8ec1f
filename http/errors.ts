/** Codes of what goes out over HTTP and fails. */
export const HTTP_ERRORS = {
  HTTP_UNREACHABLE: 'A server did not take the connection: the request has not reached it.',
  HTTP_ADDRESS_BLOCKED:
    'A staked URL resolves to a loopback, private or link-local address on a public network. If you trust the servicer, add it to gateway.allowed_private_addresses.',
  HTTP_TIMEOUT: 'A server did not answer in time.',
  HTTP_TOO_LARGE: 'The answer of a server is larger than is taken.',
  HTTP_BROKEN: 'A server broke off before its answer was complete.',
  BODY_TOO_LARGE: 'The body of a request is larger than is taken.',
  SERVER_FULL: 'More is being worked on than is held in memory at once. Repeat in a second.',
  NODE_ANSWER: 'The node that was asked answered with an error, or in a form that is not its own.',
} as const;

/** Error codes for closed connections, the topology file and the local socket. */
export const BYRON_NETWORK_ERRORS = {
  PEER_TIMEOUT: 'The peer did not send a required message in time, or stopped reading.',
  PEER_CLOSED: 'The connection to the peer was closed.',
  PEER_REFUSED:
    'The handshake was refused by one side: the network magic differs, or there is no common protocol version.',
  PEER_CHAIN:
    "This node cannot follow the peer's chain: it has an invalid header or block, or forks more than k blocks back.",
  TOPOLOGY_INVALID: 'The topology file is in none of the formats of cardano-node. The message gives the cause.',
  SOCKET_BUSY:
    "Another process is listening on the node's Unix socket. Stop it, or choose another path with --socket-path.",
  SOCKET_UNUSABLE: 'The file name of the Unix socket is too long, or is taken by a file that is not a socket.',
} as const;

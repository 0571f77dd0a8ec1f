/** The error codes of p2p, which it throws or sends to a peer. The error reference is generated from this list. */
export const P2P_ERRORS = {
  PEER_UNREACHABLE: 'The peer is not connected or is too busy. Try another peer.',
  PEER_PROTOCOL:
    "The peer's response violates the protocol, and the peer was penalized. On a Byron node: the peer violated a mini-protocol or a size limit, and only its connection is closed.",
  PEER_INVALID: 'The argument is not a multiaddr, peer id or validator address of another node.',
  PEER_UNKNOWN: 'The node has no such peer. See `potoroo peer list`.',
  PEER_BANNED: 'The peer is banned. Lift the ban with `potoroo peer unban` first.',
  PEER_NEEDED:
    'This validator would have no other validator left to exchange votes with, so the ban would halt the chain or get one of them slashed.',
  PEER_RULES_FULL: 'The node has reached its limit of 1,000 added peers or bans. Remove some first.',
  PEER_RULES_INVALID:
    'The file of added peers and bans (p2p.rules_file) cannot be read. The node runs without it, and refuses changes. The message gives the cause and the fix.',
  PEER_RULES_UNWRITABLE:
    'The file of added peers and bans (p2p.rules_file) cannot be written. The change was not applied.',
  LIST_MALFORMED:
    'A peer sent a list of messages or transactions that is empty, is truncated, or has an entry of an invalid size.',
  HELLO_MALFORMED: 'The first frame of a consensus stream is not a handshake.',
  HELLO_WRONG_VERSION:
    'The peer uses another p2p protocol version, as releases up to 0.7.0 do. Upgrade Potoroo on the older node.',
  HELLO_WRONG_NETWORK: 'The peer belongs to another network.',
  PEER_ID_SHARED:
    'Two nodes have the same node key, as after a home was copied. They keep displacing each other at their peers, which warn both after six such connections in a minute. Stop the copy, move its keys/node.key (p2p.key_file) aside, and start it again.',
  HELLO_ADDRESS_FULL: 'The node has reached its limit of peers with the same validator key.',
  HELLO_OBSERVERS_FULL: 'The node has reached its limit of non-validator peers (p2p.max_observers).',
} as const;

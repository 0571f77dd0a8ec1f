/** Error codes of the proxy. Its connections also end with the PEER_… codes of the network actor. */
export const BYRON_LEGACY_ERRORS = {
  LEGACY_FIRST_BLOCK:
    "The database is empty, and the old node does not have the expected first block. Pass the hash of the network's first boundary block with --legacy-first-block.",
  LEGACY_CONNECTIONS_FULL:
    'A connection from an old node was refused: --legacy-max-connections is reached, or its host has a quarter of that number.',
} as const;

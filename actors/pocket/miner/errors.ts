export const MINER_ERRORS = {
  RELAY_LOG_FAILED: 'The relay log cannot be written, so relays are refused. Check the free disk space.',
  NETWORK_CHANGED:
    'The node now belongs to another network. The actor starts again, and sets the relay logs or samples of the old one aside.',
} as const;

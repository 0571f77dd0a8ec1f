export const MINER_ERRORS = {
  RELAY_LOG_FAILED: 'The relay log cannot be written, so relays are refused. Check the free disk space.',
} as const;

export const VALKEY_ERRORS = {
  VALKEY_UNAVAILABLE:
    'The Valkey server is unreachable or refuses commands. The log has the cause. The connection is retried every second.',
  VALKEY_FULL: 'The Valkey server has reached its maxmemory. Raise the limit, or wait until sessions are settled.',
} as const;

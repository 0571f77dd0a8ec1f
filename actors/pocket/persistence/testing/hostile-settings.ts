/** Plausible defaults of an operator's server that would break the node's guarantees unless it overrides them. */
export const HOSTILE_SETTINGS = {
  synchronous_commit: 'off',
  wal_writer_delay: '10s',
  transaction_timeout: '150ms',
  idle_in_transaction_session_timeout: '100ms',
  bytea_output: 'escape',
  default_transaction_isolation: 'serializable',
  timezone: 'Asia/Tokyo',
  datestyle: 'German',
  lock_timeout: '1ms',
  idle_session_timeout: '100ms',
};

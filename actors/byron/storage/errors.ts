/** Error codes of the chain database and the mempool. */
export const BYRON_STORAGE_ERRORS = {
  BYRON_DATABASE_FOREIGN:
    'The database belongs to another network. Use another directory, or the genesis file that matches this one.',
  BYRON_DATABASE_ERA:
    'The database holds blocks of an era after Byron, and was left unchanged. Copy its Byron chunks to another directory.',
  BYRON_DATABASE_LOCKED:
    'Another process is using the database, or cardano-node left its lock file there. Stop it, or use another directory.',
  BYRON_DATABASE_FULL: "The database's disk is full. No data is lost: the node continues once you free some space.",
  BYRON_DATABASE_IO: 'The database cannot be read or written. The message includes the operating system error.',
  BYRON_POINT_UNKNOWN: 'The block is unknown, or was rolled back long ago. Find a new intersection.',
  BYRON_FORK_TOO_DEEP: 'Adopting the block would roll back more than k blocks, which are immutable.',
  BYRON_FUTURE: "The block's slot is further in the future than the allowed clock skew. Check this machine's clock.",
  BYRON_BRANCHES_FULL: 'The VolatileDB holds too many blocks outside the selected chain, so this block was not stored.',
  BYRON_UNCONFIRMED:
    'cardano-ledger refuses this historical block. The node stores it only together with a signed block that extends it.',
  BYRON_MEMPOOL_FULL: 'The mempool stayed full for 20 s. Submit the transaction again after the next blocks.',
  BYRON_MEMPOOL_DECODE: 'The bytes are not a transaction, certificate, proposal or vote in canonical CBOR.',
} as const;

/** Error codes of the persistence actor and its embedded server; the reference is generated from this list. */
export const PERSISTENCE_ERRORS = {
  PARENT_UNKNOWN: 'The parent block is neither the tip nor staged. Fetch and execute it first.',
  STATE_HASH_MISMATCH: 'The state after executing the block does not match the state hash in its header.',
  HEADER_INVALID: 'The header does not match its parent or its transactions.',
  STAGING_FULL: 'The block is too far above the committed tip to be staged. Commit its ancestors first.',
  BLOCK_NOT_STAGED: 'The decided block is not staged. Execute it again before committing it.',
  COMMIT_CONFLICT:
    'The database has a different block at this height. Either two nodes share a schema, or the chain forked.',
  GENESIS_MISMATCH:
    'The database was created from a different genesis file. Correct genesis_file, or use another home.',
  BLOCK_NOT_FOUND: 'No block is committed at this height yet.',
  PROOF_PRUNED:
    'The state at this height was pruned or predates the last restart. Request a later height, or use another node.',
  IBC_STATE_EMPTY: 'The chain has no IBC state at this height, so there is nothing to prove. Enable the feature ibc.',
  STATE_CORRUPT: 'The stored state does not match the state hash of the last block.',
  VALIDATOR_CHANGE_DAMAGED:
    'A stored change of the validator set is damaged, and is being fetched from a peer. Retry later, or use another node.',
  RELAYS_NOT_BEGUN: 'Relays are not enabled on this network yet. See relays_from_height.',
  UPGRADE_MISMATCH: 'upgrade_v2 differs from what the stored chain has. The message gives the value to set.',
  RELAYS_HEIGHT: 'relays_from_height differs from the height at which relays were enabled on the stored chain.',
  SESSION_UNKNOWN: 'The session at this height is already settled or has not started.',
  SESSION_APPLICATION_UNKNOWN: 'The application was not staked for the service when the session started.',
  SESSION_EMPTY: 'No servicer was staked for the service when the session started.',
  CHAIN_MISSING:
    'The database holds no chain. The node was never started, is still waiting for its first snapshot, or its database was deleted.',
  ROLLBACK_BEYOND_GENESIS: 'The chain has fewer blocks than the rollback would remove.',
  ROLLBACK_BEFORE_STATE:
    'The node was pruned or started from a snapshot, and has no earlier state. Remove fewer blocks. To go back further, move the database aside and restore an earlier backup.',
  HEIGHT_PRUNED:
    'This node has pruned the height, or started from a later snapshot. Request a later one, or use an archive node.',
  PRUNE_BUSY: 'Another process is pruning this database. Try again when it has finished.',
  SNAPSHOT_MISSING: 'The directory contains no snapshot.',
  SNAPSHOT_HEIGHT: 'A snapshot needs the state at its height and the next block, and the node lacks one of them.',
  SNAPSHOT_NOT_NEEDED: 'The snapshot would not skip any block. Fetch blocks instead.',
  SNAPSHOT_FORBIDDEN:
    'Sync may not replace the chain with a snapshot: the node is an archive with blocks, or database.start_from is "genesis".',
  SNAPSHOT_WRONG_NETWORK: 'The snapshot belongs to another network.',
  SNAPSHOT_NOT_BEGUN: 'No snapshot restore is in progress. Send the manifest first.',
  SNAPSHOT_CHUNK_MISMATCH: 'The chunk does not match the manifest. Fetch it from another peer.',
  SNAPSHOT_INCOMPLETE: 'Chunks of the snapshot are missing. Fetch them before finishing the restore.',
  SNAPSHOT_INVALID: 'The snapshot does not contain a valid state. Fetch it from another peer.',
  SNAPSHOT_RESTORING: 'A snapshot is being restored. Request the tip when it has finished.',
  DISK_FULL:
    'The disk of the database is full, so the node commits no blocks. Free the space that the message names, or run `potoroo db prune`.',
  BACKUP_INTERRUPTED:
    'The connection to the database was lost in the middle of a backup stream. Run the command again.',
  BACKUP_INVALID: 'The directory or stream is not a complete backup, or is damaged. Copy it again, or use another one.',
  DATABASE_NOT_EMPTY: 'A backup is restored only into a database or schema that holds no chain.',
  DATABASE_UNREACHABLE: 'The database cannot be reached.',
  DATABASE_REFUSED:
    'The database refused the login, does not exist, has no free connection, or is a read-only standby.',
  DATABASE_CERTIFICATE: 'The TLS certificate of the database is not trusted.',
  DATABASE_SETTING:
    'A setting of the PostgreSQL server puts stored data at risk. The message gives the fix. ' +
    'A running node notices a change within half a minute.',
  DATABASE_TOO_OLD: 'PostgreSQL 14 or newer is required.',
  DATABASE_POOL_MODE: 'The database is behind a connection pooler in transaction or statement mode. Use session mode.',
  DATABASE_DIVERGED:
    'The last block in the database is not the one the node committed, for example after a failover, or the stored state differs from the trie cache. The node reloads and syncs.',
  DATABASE_SCHEMA_IN_USE:
    'A migration must drop a table that your own view, function or foreign key uses, or your object has the name of a new view or function. Drop, rewrite or rename it.',
  DATABASE_SCHEMA_MISPLACED: 'The configured schema is empty, but an earlier version wrote a chain into schema public.',
  DATABASE_SCHEMA_NEWER: 'The schema was written by a newer version of Potoroo.',
  DATABASE_SCHEMA_OLDER:
    'The node that runs on this database has not migrated it to this release. Restart the node with this release, and wait until it is ready.',
  DATABASE_SCHEMA_CHANGED:
    'A released migration differs from the one that built this schema, or a table or column is missing.',
  DATABASE_READER_REFUSED:
    'A read-only role cannot be created, granted access or removed. The message gives the reason.',
  DATABASE_URL_INVALID:
    'database.url or database.read_url is not a PostgreSQL URL, or it or a PG* environment variable has an unsupported parameter.',
  EMBEDDED_UNAVAILABLE: 'There is no embedded PostgreSQL for this platform, or its package is not installed.',
  EMBEDDED_INCOMPLETE:
    'The embedded PostgreSQL was installed without running scripts, and its library links cannot be created. ' +
    "The message has a command for the installation's owner to run once.",
  EMBEDDED_PROGRAMS: 'database.programs does not contain a PostgreSQL 14 or newer that runs on this system.',
  EMBEDDED_VERSION:
    'The data directory was created by a different major version of PostgreSQL. Back it up with that version, ' +
    'and restore it with this one.',
  EMBEDDED_PLACE: 'The embedded PostgreSQL cannot use its data or socket directory.',
  EMBEDDED_DATA_MISSING:
    'The home has had an embedded database, but its data directory is gone. Bring it back, or move database/ aside to start without it.',
  EMBEDDED_BUSY: 'Another process runs a node on this home, or its PostgreSQL server still runs in another container.',
  EMBEDDED_INIT: 'The embedded database could not be created.',
  EMBEDDED_START: 'The embedded PostgreSQL failed to start.',
} as const;

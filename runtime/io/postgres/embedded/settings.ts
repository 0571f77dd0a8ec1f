import type { Machine } from '../../process/machine.ts';

/** Small memory, short commits, no network. They are passed on the command line, so they follow the node's version. */
const SETTINGS: Readonly<Record<string, string>> = {
  listen_addresses: '',
  unix_socket_permissions: '0700',
  max_connections: '40',
  // The state is in the node's memory, and the system caches the pages of the history.
  shared_buffers: '8MB',
  // The default is a share of shared_buffers, which would hold only part of a full block.
  wal_buffers: '1MB',
  // Kubernetes kills a process with SIGBUS if it touches a huge page that its pod has not requested.
  huge_pages: 'off',
  // Zeroing a new WAL segment stalls commits (p99 57 ms instead of 3-4).
  wal_init_zero: 'off',
  max_wal_size: '128MB',
  min_wal_size: '32MB',
  // No replicas: only the WAL that crash recovery needs.
  wal_level: 'minimal',
  max_wal_senders: '0',
  max_logical_replication_workers: '0',
  // Every commit is on disk before its reply: votes depend on it.
  fsync: 'on',
  synchronous_commit: 'on',
  full_page_writes: 'on',
  // The node restarts the server. PostgreSQL 18 hangs if the recovery of its own restart fails, as on a full disk.
  restart_after_crash: 'off',
  jit: 'off',
  log_min_messages: 'warning',
  log_checkpoints: 'off',
  log_line_prefix: '%m [%p] %a ',
};

/** For `database.sql_rows`. Each transaction hits a random page of three indexes, which costs double if uncached. */
export const SQL_ROWS_SETTINGS: Readonly<Record<string, string>> = { shared_buffers: '256MB', wal_buffers: '8MB' };

/** Parallel queries can exhaust the 64 MB that containers get by default. */
const MIN_SHARED_MEMORY_MB = 256;

/** The settings of the embedded server. @param version the major version of PostgreSQL */
export function serverSettings(version: number, { platform, shared_memory_mb }: Machine): Record<string, string> {
  return {
    ...SETTINGS,
    // Saves three worker processes per node; its reads hit the cache.
    ...(version >= 18 && { io_method: 'sync' }),
    // On macOS, fsync leaves the data in the cache of the drive.
    ...(platform === 'darwin' && { wal_sync_method: 'fsync_writethrough' }),
    // mmap uses files in the data directory instead of /dev/shm.
    ...(platform === 'linux' && {
      dynamic_shared_memory_type: shared_memory_mb < MIN_SHARED_MEMORY_MB ? 'mmap' : 'posix',
    }),
  };
}

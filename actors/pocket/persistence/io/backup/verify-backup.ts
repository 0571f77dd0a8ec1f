import { requireKnownMigrations } from '../migrate.ts';
import type { BackupSource, BackupSummary, OnBytes } from './backup.ts';
import { requireNodeTables } from './tables.ts';

/**
 * Checks every byte of a backup against its checksums, that this release knows its schema, and that no table is missing.
 * @throws BACKUP_INVALID, DATABASE_SCHEMA_NEWER, DATABASE_SCHEMA_CHANGED
 */
export async function verifyBackup(source: BackupSource, onBytes: OnBytes): Promise<BackupSummary> {
  requireKnownMigrations(source.header.migrations, 'of the backup');
  requireNodeTables(source.header);
  let bytes = 0;
  for await (const { table, chunks } of source.tables()) {
    for await (const { length } of chunks) {
      bytes += length;
      onBytes(table.name, length);
    }
  }
  return { ...source.header, bytes };
}

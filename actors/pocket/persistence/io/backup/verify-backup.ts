import { requireKnownMigrations } from '../migrate.ts';
import type { BackupSource, BackupSummary, OnBytes } from './backup.ts';

/**
 * Checks every byte of a backup against its checksums, and that this release knows its schema.
 * @throws BACKUP_INVALID, DATABASE_SCHEMA_NEWER, DATABASE_SCHEMA_CHANGED
 */
export async function verifyBackup(source: BackupSource, onBytes: OnBytes): Promise<BackupSummary> {
  requireKnownMigrations(source.header.migrations, 'of the backup');
  let bytes = 0;
  for await (const { table, chunks } of source.tables()) {
    for await (const { length } of chunks) {
      bytes += length;
      onBytes(table.name, length);
    }
  }
  return { ...source.header, bytes };
}

import type { PinnedText } from '#runtime/io/files/pinned-text.ts';
import type { Database, Transaction } from '../database.ts';
import { createSchemaLike, type SchemaOptions } from '../migrate.ts';
import { requireGenesis } from '../open-chain.ts';
import { copyIn } from '../sql/copy-stream.ts';
import type { BackupSource, BackupSummary, BackupTable, OnBytes } from './backup.ts';
import { BACKUP_LIMIT_MS } from './create-backup.ts';
import { quoteAll, requireNodeTables } from './tables.ts';

interface Restored extends BackupSummary {
  /** The tables that were left out, because no migration creates them. */
  readonly skipped: string[];
}

interface RestoreOptions extends SchemaOptions {
  readonly source: BackupSource;
  /** The home's genesis file. */
  readonly genesis: PinnedText;
  readonly onBytes: OnBytes;
}

/**
 * Fills an empty schema from a backup, in one transaction. The schema gets the version that the backup has, so the
 * release that wrote those tables can still open it.
 * @throws BACKUP_INVALID, DATABASE_NOT_EMPTY, DATABASE_SCHEMA_NEWER, DATABASE_SCHEMA_CHANGED, GENESIS_MISMATCH
 */
export function restoreBackup(database: Database, options: RestoreOptions): Promise<Restored> {
  const { source, genesis, log, onBytes } = options;
  const { header } = source;
  const restore = async (tx: Transaction): Promise<Restored> => {
    await createSchemaLike(tx, header.migrations, options);
    const tables = requireNodeTables(header);
    let bytes = 0;
    for await (const { table, chunks } of source.tables()) {
      const count = ({ length }: Buffer): void => {
        bytes += length;
        onBytes(table.name, length);
      };
      if (tables.includes(table)) await restoreTable(tx, table, chunks, count);
      else for await (const chunk of chunks) count(chunk);
      if (table.name === 'genesis') await requireGenesis(tx, genesis, log);
    }
    // The views of a new schema read the pages. In this state, the node switches them to the rows.
    if (tables.some(({ name }) => name === 'sql_rows')) {
      await tx()`update sql_rows set state = 'filling' where state = 'ready'`;
    }
    const skipped = header.tables.filter((table) => !tables.includes(table)).map(({ name }) => name);
    return { ...header, bytes, skipped };
  };
  return database.transaction(Number.POSITIVE_INFINITY, restore, BACKUP_LIMIT_MS);
}

async function restoreTable(
  tx: Transaction,
  { name, columns, sequences }: BackupTable,
  chunks: AsyncIterable<Buffer>,
  onChunk: (chunk: Buffer) => void,
): Promise<void> {
  // A migration may have inserted rows, and the backup already has those that triggers would add.
  await tx().unsafe(`truncate "${name}"; alter table "${name}" disable trigger user`);
  await copyIn(tx, `copy "${name}" (${quoteAll(columns)}) from stdin (format binary)`, async (send) => {
    // The server may reject a damaged row before the checksum shows the damage, so the table is read to its end.
    let refusal: unknown;
    for await (const chunk of chunks) {
      refusal ??= await send(chunk).catch((error: unknown) => error);
      onChunk(chunk);
    }
    if (refusal !== undefined) throw refusal;
  });
  await tx().unsafe(`alter table "${name}" enable trigger user; analyze "${name}"`);
  for (const [column, last] of Object.entries(sequences)) {
    await tx()`select setval(pg_get_serial_sequence(${name}, ${column}), ${last}::text::bigint)`;
  }
}

import { isDeepStrictEqual } from 'node:util';
import type { Logger } from 'pino';
import type { PinnedText } from '../../../../../runtime/io/files/pinned-text.ts';
import type { Database, Transaction } from '../database.ts';
import { createSchemaLike } from '../migrate.ts';
import { requireGenesis } from '../open-chain.ts';
import { copyIn } from '../sql/copy-stream.ts';
import {
  type BackupHeader,
  type BackupSource,
  type BackupSummary,
  type BackupTable,
  invalidBackup,
  type OnBytes,
} from './backup.ts';
import { BACKUP_LIMIT_MS } from './create-backup.ts';
import { listTables, quoteAll, type TableLayout } from './tables.ts';

interface Restored extends BackupSummary {
  /** The tables that were left out, because no migration creates them. */
  readonly skipped: string[];
}

interface RestoreOptions {
  readonly source: BackupSource;
  readonly schema: string;
  /** The home's genesis file. */
  readonly genesis: PinnedText;
  readonly log: Logger;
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
    const tables = (await listTables(tx())).map((layout) => findTable(header, layout));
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

/** @throws BACKUP_INVALID */
function findTable({ tables, migrations }: BackupHeader, { name, columns }: TableLayout): BackupTable {
  const table = tables.find((found) => found.name === name);
  if (table !== undefined && isDeepStrictEqual(table.columns, columns)) return table;
  throw invalidBackup(`The backup lacks table ${name} with the columns of schema version ${migrations.length}.`);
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

import { createReadStream, statSync } from 'node:fs';
import { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { isDeepStrictEqual } from 'node:util';
import type { Logger } from 'pino';
import { checkStream } from '../../../../../runtime/files/checked-stream.ts';
import type { PinnedText } from '../../../../../runtime/files/pinned-text.ts';
import type { Database, Transaction } from '../database.ts';
import { createSchemaLike } from '../migrate.ts';
import { requireGenesis } from '../open-chain.ts';
import { copyIn } from '../sql/copy-stream.ts';
import { BACKUP_LIMIT_MS } from './create-backup.ts';
import { type BackupManifest, type BackupTable, invalidBackup, type OnBytes, tablePath } from './manifest.ts';
import { listTables, quoteAll, type TableLayout } from './tables.ts';

const CHUNK_BYTES = 2 ** 20;

interface RestoreOptions {
  readonly directory: string;
  readonly manifest: BackupManifest;
  readonly schema: string;
  /** The home's genesis file. */
  readonly genesis: PinnedText;
  readonly log: Logger;
  readonly onBytes: OnBytes;
}

/**
 * Fills an empty schema from a backup, in one transaction. The schema gets the version that the backup has, so the
 * release that wrote those tables can still open it.
 * @returns the tables that were left out, because no migration creates them
 * @throws BACKUP_INVALID, DATABASE_NOT_EMPTY, DATABASE_SCHEMA_NEWER, DATABASE_SCHEMA_CHANGED, GENESIS_MISMATCH
 */
export async function restoreBackup(database: Database, options: RestoreOptions): Promise<string[]> {
  const { directory, manifest, genesis, log } = options;
  for (const { name, bytes } of manifest.tables) {
    const path = tablePath(directory, name);
    if (statSync(path, { throwIfNoEntry: false })?.size === bytes) continue;
    throw invalidBackup(`${path} is missing, or does not have ${bytes} bytes. Copy the backup again.`);
  }
  const restore = async (tx: Transaction): Promise<string[]> => {
    await createSchemaLike(tx, manifest.migrations, options);
    const tables = (await listTables(tx())).map((layout) => findTable(manifest, layout));
    // Small tables first, so that the backup of another chain is refused at once.
    for (const table of tables.toSorted((a, b) => a.bytes - b.bytes)) {
      await restoreTable(tx, table, options);
      if (table.name === 'genesis') await requireGenesis(tx, genesis, log);
    }
    // The views of a new schema read the pages. In this state, the node switches them to the rows.
    if (tables.some(({ name }) => name === 'sql_rows')) {
      await tx()`update sql_rows set state = 'filling' where state = 'ready'`;
    }
    return manifest.tables.filter((table) => !tables.includes(table)).map(({ name }) => name);
  };
  return database.transaction(Number.POSITIVE_INFINITY, restore, BACKUP_LIMIT_MS);
}

/** @throws BACKUP_INVALID */
function findTable({ tables, migrations }: BackupManifest, { name, columns }: TableLayout): BackupTable {
  const table = tables.find((found) => found.name === name);
  if (table !== undefined && isDeepStrictEqual(table.columns, columns)) return table;
  throw invalidBackup(`The backup lacks table ${name} with the columns of schema version ${migrations.length}.`);
}

async function restoreTable(
  tx: Transaction,
  table: BackupTable,
  { directory, onBytes }: RestoreOptions,
): Promise<void> {
  const { name, columns, sequences } = table;
  const source = { name: tablePath(directory, name), code: 'BACKUP_INVALID' };
  const read = () => checkStream(createReadStream(source.name, { highWaterMark: CHUNK_BYTES }), table, source);
  // A migration may have inserted rows, and the backup already has those that triggers would add.
  await tx().unsafe(`truncate "${name}"; alter table "${name}" disable trigger user`);
  try {
    await copyIn(tx, `copy "${name}" (${quoteAll(columns)}) from stdin (format binary)`, async (send) => {
      for await (const chunk of read()) {
        await send(chunk);
        onBytes(name, chunk.length);
      }
    });
  } catch (error) {
    // The server may reject a damaged row before the end of the file shows the damage.
    await finished(Readable.from(read()).resume());
    throw error;
  }
  await tx().unsafe(`alter table "${name}" enable trigger user; analyze "${name}"`);
  for (const [column, last] of Object.entries(sequences)) {
    await tx()`select setval(pg_get_serial_sequence(${name}, ${column}), ${last}::text::bigint)`;
  }
}

import { hasCode } from '#runtime/errors.ts';
import type { Database, Transaction } from '../database.ts';
import { readMigrations, requireKnownMigrations } from '../migrate.ts';
import type { TableLayout } from '../migrations/table-layouts.ts';
import { copyOut } from '../sql/copy-stream.ts';
import {
  BACKUP_FORMAT,
  type BackupHeader,
  type BackupSummary,
  type BackupTable,
  type BackupTarget,
  genesisFirst,
  type OnBytes,
  unwritable,
} from './backup.ts';
import { listTables, quoteAll, requireNodeTables } from './tables.ts';

/** Copying years of blocks takes hours. */
export const BACKUP_LIMIT_MS = 7 * 24 * 3_600_000;

interface BackupOptions {
  readonly networkId: string;
  readonly onBytes: OnBytes;
}

/**
 * Writes all tables, as they were at one instant. The node may be running.
 *
 * The node copies them itself, because the embedded server has no `pg_dump`, and its `wal_level` allows no base backup.
 * @throws FILE_UNUSABLE, BACKUP_INTERRUPTED, BACKUP_INVALID, and the errors of `listTables`
 */
export async function createBackup(
  database: Database,
  target: BackupTarget,
  options: BackupOptions,
): Promise<BackupSummary> {
  try {
    const tables = genesisFirst(await database.run(Number.POSITIVE_INFINITY, listTables));
    const write = (tx: Transaction) => writeTables(tx, target, { ...options, tables });
    return await database.transaction(Number.POSITIVE_INFINITY, write, BACKUP_LIMIT_MS);
  } catch (error) {
    await target.discard();
    throw hasCode(error, 'ENOSPC') || hasCode(error, 'EDQUOT') ? unwritable(target.name, error) : error;
  }
}

async function writeTables(
  tx: Transaction,
  target: BackupTarget,
  { tables, networkId, onBytes }: BackupOptions & { tables: readonly TableLayout[] },
): Promise<BackupSummary> {
  await tx()`set transaction isolation level repeatable read, read only`;
  await tx()`set local application_name = 'potoroo backup'`;
  await tx()`set local statement_timeout = 0`;
  await tx()`set local enable_seqscan = on`;
  // Before the first query takes the snapshot: a table that is truncated after that would look empty.
  await tx().unsafe(`lock table ${quoteAll(tables.map(({ name }) => name))} in access share mode`);
  const header = await readHeader(tx, tables, networkId);
  // A migration may have run since the tables were listed.
  requireKnownMigrations(header.migrations, 'of the node');
  requireNodeTables(header);
  let bytes = 0;
  await target.write(header, ({ name, columns }, write) =>
    copyOut(tx, `copy (select ${quoteAll(columns)} from "${name}") to stdout (format binary)`, (chunk) => {
      bytes += chunk.length;
      onBytes(name, chunk.length);
      return write(chunk);
    }),
  );
  return { ...header, bytes };
}

async function readHeader(tx: Transaction, layouts: readonly TableLayout[], networkId: string): Promise<BackupHeader> {
  const [tip] = await tx()<{ height: bigint; hash: string }[]>`
    select height, encode(hash, 'hex') as hash from block order by height desc limit 1`;
  const validators = await tx()<{ address: string }[]>`select address from v_actors where actor_type = 'validator'`;
  const migrations = await readMigrations(tx());
  const tables: BackupTable[] = [];
  for (const layout of layouts) tables.push({ ...layout, sequences: await readSequences(tx, layout) });
  return {
    format: BACKUP_FORMAT,
    network_id: networkId,
    height: Number(tip!.height),
    block_hash: tip!.hash,
    validators: validators.map(({ address }) => address),
    migrations,
    tables,
  };
}

async function readSequences(tx: Transaction, { name }: TableLayout): Promise<BackupTable['sequences']> {
  const columns = await tx()<{ attname: string; sequence: string }[]>`
    select attname, pg_get_serial_sequence(${name}, attname) as sequence
    from pg_attribute where attrelid = ${name}::text::regclass and attidentity <> '' and not attisdropped`;
  const sequences: BackupTable['sequences'] = {};
  for (const { attname, sequence } of columns) {
    // Not pg_sequence_last_value, which hides a missing privilege by returning null.
    const [row] = await tx().unsafe<{ last: string }[]>(`select last_value::text as last from ${sequence}`);
    sequences[attname] = row!.last;
  }
  return sequences;
}

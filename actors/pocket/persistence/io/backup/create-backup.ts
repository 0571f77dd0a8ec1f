import { createHash } from 'node:crypto';
import { mkdir, open, rm } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { CodedError, hasCode, toErrorRecord } from '../../../../../runtime/errors.ts';
import { syncDirectory, writeFileAtomically } from '../../../../../runtime/files/atomic-write.ts';
import type { Database, Transaction } from '../database.ts';
import { readMigrations } from '../migrate.ts';
import { copyOut } from '../sql/copy-stream.ts';
import {
  BACKUP_FORMAT,
  type BackupManifest,
  type BackupTable,
  MANIFEST_FILE,
  type OnBytes,
  tablePath,
} from './manifest.ts';
import { listTables, quoteAll, type TableLayout } from './tables.ts';

/** Copying years of blocks takes hours. */
export const BACKUP_LIMIT_MS = 7 * 24 * 3_600_000;

interface BackupOptions {
  readonly networkId: string;
  readonly onBytes: OnBytes;
}

/**
 * Writes all tables, as they were at one instant, to a new directory. The node may be running. The manifest is written
 * last, so an interrupted backup cannot be restored.
 * @throws FILE_UNUSABLE
 */
export async function createBackup(
  database: Database,
  directory: string,
  options: BackupOptions,
): Promise<BackupManifest> {
  const tables = await database.run(Number.POSITIVE_INFINITY, listTables);
  await mkdir(dirname(resolve(directory)), { recursive: true })
    .then(() => mkdir(directory, { mode: 0o700 }))
    .catch((error: unknown) => {
      throw unwritable(directory, error);
    });
  try {
    const write = (tx: Transaction) => writeTables(tx, directory, { ...options, tables });
    const manifest = await database.transaction(Number.POSITIVE_INFINITY, write, BACKUP_LIMIT_MS);
    await syncDirectory(directory);
    writeFileAtomically(join(directory, MANIFEST_FILE), `${JSON.stringify(manifest, null, 2)}\n`);
    await syncDirectory(directory);
    await syncDirectory(dirname(resolve(directory)));
    return manifest;
  } catch (error) {
    await rm(directory, { recursive: true, force: true });
    throw hasCode(error, 'ENOSPC') || hasCode(error, 'EDQUOT') ? unwritable(directory, error) : error;
  }
}

async function writeTables(
  tx: Transaction,
  directory: string,
  { tables, networkId, onBytes }: BackupOptions & { tables: readonly TableLayout[] },
): Promise<BackupManifest> {
  await tx()`set transaction isolation level repeatable read, read only`;
  await tx()`set local application_name = 'potoroo backup'`;
  await tx()`set local statement_timeout = 0`;
  await tx()`set local enable_seqscan = on`;
  // Before the first query takes the snapshot: a table that is truncated after that would look empty.
  await tx().unsafe(`lock table ${quoteAll(tables.map(({ name }) => name))} in access share mode`);
  const [tip] = await tx()<{ height: bigint; hash: string }[]>`
    select height, encode(hash, 'hex') as hash from block order by height desc limit 1`;
  const validators = await tx()<{ address: string }[]>`select address from v_actors where actor_type = 'validator'`;
  const migrations = await readMigrations(tx());
  const written: BackupTable[] = [];
  for (const table of tables) written.push(await writeTable(tx, directory, table, onBytes));
  return {
    format: BACKUP_FORMAT,
    network_id: networkId,
    height: Number(tip!.height),
    block_hash: tip!.hash,
    validators: validators.map(({ address }) => address),
    migrations,
    tables: written,
  };
}

async function writeTable(
  tx: Transaction,
  directory: string,
  { name, columns }: TableLayout,
  onBytes: OnBytes,
): Promise<BackupTable> {
  const sequences = await tx()<{ name: string; last: string }[]>`
    select attname as name, coalesce(pg_sequence_last_value(pg_get_serial_sequence(${name}, attname)), 1)::text as last
    from pg_attribute where attrelid = ${name}::text::regclass and attidentity <> '' and not attisdropped`;
  const hash = createHash('sha256');
  let bytes = 0;
  const file = await open(tablePath(directory, name), 'w');
  try {
    await copyOut(tx, `copy (select ${quoteAll(columns)} from "${name}") to stdout (format binary)`, (chunk) => {
      hash.update(chunk);
      bytes += chunk.length;
      onBytes(name, chunk.length);
      return file.appendFile(chunk);
    });
    await file.sync();
  } finally {
    await file.close();
  }
  const lastValues = Object.fromEntries(sequences.map(({ name: column, last }) => [column, last]));
  return { name, columns, sequences: lastValues, bytes, sha256: hash.digest('hex') };
}

function unwritable(path: string, cause: unknown): CodedError {
  const message = hasCode(cause, 'EEXIST')
    ? `${path} exists. Specify a new directory.`
    : `Cannot write the backup to ${path} (${toErrorRecord(cause).message}). Choose a writable disk with more room.`;
  return new CodedError('FILE_UNUSABLE', message, { path }, { cause });
}

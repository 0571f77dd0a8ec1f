import { existsSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { CodedError } from '../../../../../runtime/errors.ts';
import { readText } from '../../../../../runtime/files/file.ts';
import { parseJson } from '../../../../../runtime/files/text.ts';

/** A backup is a directory with this file, and one file for each table in PostgreSQL's binary COPY format. */
export const MANIFEST_FILE = 'backup.json';
export const BACKUP_FORMAT = 1;
const MAX_MANIFEST_BYTES = 16 * 2 ** 20;

/** Safe in a statement and as a file name. */
export const IDENTIFIER = /^[a-z_][a-z0-9_]{0,62}$/;
const identifier = z.string().regex(IDENTIFIER);
const hex = z.string().regex(/^[0-9a-f]+$/);

const tableSchema = z.object({
  name: identifier,
  columns: z.array(identifier).min(1),
  /** The last value of each identity column. */
  sequences: z.record(identifier, z.string().regex(/^\d{1,19}$/)),
  bytes: z.int().min(0),
  sha256: hex,
});

const manifestSchema = z.object({
  format: z.literal(BACKUP_FORMAT),
  network_id: z.string(),
  height: z.int().min(0),
  block_hash: hex,
  /** The addresses of the staked validators at that height. */
  validators: z.array(hex),
  migrations: z.array(z.object({ version: z.int(), checksum: hex })).min(1),
  tables: z.array(tableSchema),
});

export type BackupTable = z.infer<typeof tableSchema>;
export type BackupManifest = z.infer<typeof manifestSchema>;

/** Called as the bytes of a table pass. */
export type OnBytes = (table: string, bytes: number) => void;

/** @throws BACKUP_INVALID */
export function readManifest(directory: string): BackupManifest {
  const source = { name: join(directory, MANIFEST_FILE), code: 'BACKUP_INVALID', maxBytes: MAX_MANIFEST_BYTES };
  if (!existsSync(source.name)) {
    throw invalidBackup(`${directory} has no ${MANIFEST_FILE}: it is not a backup, or the backup did not finish.`);
  }
  const { data, error } = manifestSchema.safeParse(parseJson(readText(source), source));
  if (data !== undefined) return data;
  const field = error.issues[0]!.path.join('.');
  throw invalidBackup(`${source.name} is damaged, or a newer version of Potoroo wrote it (field "${field}").`);
}

export function tablePath(directory: string, table: string): string {
  return join(directory, `${table}.copy`);
}

export function invalidBackup(message: string): CodedError {
  return new CodedError('BACKUP_INVALID', message);
}

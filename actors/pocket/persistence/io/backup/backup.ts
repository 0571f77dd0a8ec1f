import * as z from 'zod';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';

/** A backup has a header, and each table in PostgreSQL's binary COPY format. It is a directory or a stream. */
export const BACKUP_FORMAT = 1;

/** Safe in a statement and as a file name. */
export const IDENTIFIER = /^[a-z_][a-z0-9_]{0,62}$/;
const identifier = z.string().regex(IDENTIFIER);
export const hex = z.string().regex(/^[0-9a-f]+$/);

export const tableSchema = z.object({
  name: identifier,
  columns: z.array(identifier).min(1),
  /** The last value of each identity column. */
  sequences: z.record(identifier, z.string().regex(/^\d{1,19}$/)),
});

export const headerSchema = z.object({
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
export type BackupHeader = z.infer<typeof headerSchema>;

export interface BackupSummary extends BackupHeader {
  /** The size of all tables, uncompressed. */
  readonly bytes: number;
}

/** Called as the bytes of a table pass. */
export type OnBytes = (table: string, bytes: number) => void;

export type CopyTable = (table: BackupTable, write: (chunk: Buffer) => Promise<void>) => Promise<void>;

export interface BackupTarget {
  readonly name: string;
  /** Stores the header and each of its tables. Called again if the connection to the database was lost. */
  write(header: BackupHeader, copy: CopyTable): Promise<void>;
  /** Removes what was written. */
  discard(): Promise<void>;
}

export interface BackupSource {
  readonly header: BackupHeader;
  /** The size of all tables, if it is known before they are read. */
  readonly bytes?: number;
  /**
   * Read each table to its end before the next. Only then is it verified.
   * @throws BACKUP_INVALID
   */
  tables(): AsyncIterable<{ readonly table: BackupTable; readonly chunks: AsyncIterable<Buffer> }>;
}

/** Puts the table `genesis` first, so that a restore refuses the backup of another chain at once. */
export function genesisFirst<T extends { readonly name: string }>(tables: readonly T[]): T[] {
  return tables.toSorted((a, b) => Number(b.name === 'genesis') - Number(a.name === 'genesis'));
}

/** @throws BACKUP_INVALID */
export function parseHeader<T>(schema: z.ZodType<T>, json: unknown, name: string): T {
  const { data, error } = schema.safeParse(json);
  if (error === undefined) return data;
  const field = error.issues[0]!.path.join('.');
  throw invalidBackup(`${name} is damaged, or a newer version of Potoroo wrote it (field "${field}").`);
}

export function invalidBackup(message: string): CodedError {
  return new CodedError('BACKUP_INVALID', message);
}

export function unwritable(path: string, cause: unknown): CodedError {
  const message = hasCode(cause, 'EEXIST')
    ? `${path} exists. Specify a new name, or an empty directory for an uncompressed backup.`
    : `Cannot write the backup to ${path} (${toErrorRecord(cause).message}). Choose a writable target with enough room.`;
  return new CodedError('FILE_UNUSABLE', message, { path }, { cause });
}

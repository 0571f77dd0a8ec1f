import { createHash } from 'node:crypto';
import { createReadStream, existsSync, statSync } from 'node:fs';
import { mkdir, open, readdir, rm } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import * as z from 'zod';
import { parseJson } from '#runtime/formats/text.ts';
import { type ContentDigest, checkStream } from '#runtime/io/files/checked-stream.ts';
import { readText } from '#runtime/io/files/file.ts';
import { syncDirectory, writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { isDesktopFile } from '#runtime/util/list-directory.ts';
import {
  type BackupSource,
  type BackupTable,
  type BackupTarget,
  type CopyTable,
  genesisFirst,
  headerSchema,
  hex,
  invalidBackup,
  parseHeader,
  tableSchema,
  unwritable,
} from './backup.ts';

/** The header, with the digest of each table's file. It is written last, so an interrupted backup has none. */
export const MANIFEST_FILE = 'backup.json';
const MAX_MANIFEST_BYTES = 16 * 2 ** 20;
const CHUNK_BYTES = 2 ** 20;

const manifestSchema = headerSchema.extend({
  tables: z.array(tableSchema.extend({ bytes: z.int().min(0), sha256: hex })),
  /** Covers the other fields. Version 0.6.0 writes none. */
  manifest_sha256: hex.optional(),
});

export function tablePath(directory: string, table: string): string {
  return join(directory, `${table}.copy`);
}

/** @throws FILE_UNUSABLE unless the directory is new or empty */
export async function directoryTarget(directory: string): Promise<BackupTarget> {
  const parent = dirname(resolve(directory));
  const isNew = !(await isEmptyDirectory(directory));
  try {
    await mkdir(parent, { recursive: true });
    if (isNew) await mkdir(directory, { mode: 0o700 });
  } catch (error) {
    throw unwritable(directory, error);
  }
  const manifestPath = join(directory, MANIFEST_FILE);
  const files = [manifestPath];
  return {
    name: directory,
    async write(header, copy) {
      const tables: (BackupTable & ContentDigest)[] = [];
      for (const table of header.tables) {
        const path = tablePath(directory, table.name);
        files.push(path);
        tables.push({ ...table, ...(await writeTable(path, table, copy)) });
      }
      const manifest = { ...header, tables, manifest_sha256: digestOf({ ...header, tables }) };
      await syncDirectory(directory);
      writeFileAtomically(manifestPath, `${JSON.stringify(manifest, null, 2)}\n`);
      await syncDirectory(directory);
      if (isNew) await syncDirectory(parent);
    },
    async discard() {
      for (const path of isNew ? [directory] : files) await rm(path, { recursive: true, force: true });
    },
  };
}

/** @throws BACKUP_INVALID */
export function directorySource(directory: string): BackupSource {
  const manifest = readManifest(directory);
  for (const { name, bytes } of manifest.tables) {
    const path = tablePath(directory, name);
    if (statSync(path, { throwIfNoEntry: false })?.size === bytes) continue;
    throw invalidBackup(`${path} is missing, or does not have ${bytes} bytes. Copy the backup again.`);
  }
  async function* read(table: BackupTable & ContentDigest): AsyncGenerator<Buffer> {
    const name = tablePath(directory, table.name);
    yield* checkStream(createReadStream(name, { highWaterMark: CHUNK_BYTES }), table, { name, code: 'BACKUP_INVALID' });
  }
  return {
    header: manifest,
    bytes: manifest.tables.reduce((sum, { bytes }) => sum + bytes, 0),
    async *tables() {
      for (const table of genesisFirst(manifest.tables)) yield { table, chunks: read(table) };
    },
  };
}

/** The root of a new file system has `lost+found`. */
async function isEmptyDirectory(path: string): Promise<boolean> {
  const names = await readdir(path).catch(() => undefined);
  return names?.every((name) => name === 'lost+found' || isDesktopFile(name)) ?? false;
}

async function writeTable(path: string, table: BackupTable, copy: CopyTable): Promise<ContentDigest> {
  const hash = createHash('sha256');
  let bytes = 0;
  const file = await open(path, 'w');
  try {
    await copy(table, (chunk) => {
      hash.update(chunk);
      bytes += chunk.length;
      return file.appendFile(chunk);
    });
    await file.sync();
  } finally {
    await file.close();
  }
  return { bytes, sha256: hash.digest('hex') };
}

function readManifest(directory: string): z.infer<typeof manifestSchema> {
  const source = { name: join(directory, MANIFEST_FILE), code: 'BACKUP_INVALID', maxBytes: MAX_MANIFEST_BYTES };
  if (!existsSync(source.name)) {
    throw invalidBackup(`${directory} has no ${MANIFEST_FILE}: it is not a backup, or the backup did not finish.`);
  }
  const json = parseJson(readText(source), source);
  const manifest = parseHeader(manifestSchema, json, source.name);
  if (manifest.manifest_sha256 === undefined || manifest.manifest_sha256 === digestOf(json as object)) return manifest;
  throw invalidBackup(`${source.name} does not match its checksum. Copy the backup again.`);
}

function digestOf(manifest: object): string {
  return createHash('sha256')
    .update(JSON.stringify({ ...manifest, manifest_sha256: undefined }))
    .digest('hex');
}

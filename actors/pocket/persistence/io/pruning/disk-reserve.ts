import { randomBytes } from 'node:crypto';
import { constants, rmSync } from 'node:fs';
import { lstat, open } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { errorCode, NO_SPACE } from '#runtime/io/postgres/errors.ts';
import { bytesToFree, type DiskSpace } from '../../core/disk-space.ts';
import { readVolume } from './disk-usage.ts';

const CHUNK_BYTES = 2 ** 20;
/** Errors that say that a disk is full. */
const NO_SPACE_CODES = ['ENOSPC', 'EDQUOT', NO_SPACE, 'DISK_FULL'];
/** What a server that has crashed on a full disk looks like. It cannot even log the reason. */
const SYMPTOM_CODES = ['DATABASE_UNREACHABLE', 'DATABASE_REFUSED', 'EMBEDDED_START'];

/** Null if the volume cannot be measured. */
export async function measureDisk(dataDirectory: string): Promise<DiskSpace | null> {
  const volume = await readVolume(dirname(dataDirectory));
  const reserve = await lstat(reservePath(dataDirectory)).catch(() => null);
  return volume && { ...volume, reservedBytes: reserve?.size ?? 0 };
}

export async function growReserve(dataDirectory: string, bytes: number): Promise<void> {
  const { O_WRONLY, O_APPEND, O_CREAT, O_NOFOLLOW, O_NONBLOCK } = constants;
  // The server's user owns the directory, and could replace the file with a link or a pipe.
  const file = await open(reservePath(dataDirectory), O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW | O_NONBLOCK, 0o600);
  try {
    const found = await file.stat();
    if (!found.isFile() || found.nlink > 1) return;
    // Zeros take no space on a file system that compresses.
    const chunk = randomBytes(CHUNK_BYTES);
    for (let left = bytes; left > 0; left -= CHUNK_BYTES) await file.write(chunk, 0, Math.min(left, CHUNK_BYTES));
  } finally {
    await file.close();
  }
}

/** Deletes the reserve file. The node recreates it later. @param dataDirectory undefined for an external server */
export function releaseReserve(dataDirectory: string | undefined): void {
  if (dataDirectory !== undefined) rmSync(reservePath(dataDirectory), { force: true });
}

/** Null if the node has room to commit blocks. */
export function findDiskFault(space: DiskSpace): CodedError | null {
  const missing = bytesToFree(space);
  if (missing === 0) return null;
  const free = `Free at least ${Math.ceil(missing / 1e6)} MB`;
  const fix = `${free}, or run \`potoroo db prune --keep BLOCKS\``;
  return new CodedError('DISK_FULL', `The disk of the database is full. ${fix}.`, { missing_bytes: missing });
}

/** Returns DISK_FULL in place of an error that a full disk has caused, and any other error unchanged. */
export async function explainFullDisk(error: unknown, dataDirectory: string | undefined): Promise<unknown> {
  const isCertain = NO_SPACE_CODES.includes(errorCode(error));
  if (!isCertain && !SYMPTOM_CODES.includes(errorCode(error))) return error;
  const space = dataDirectory === undefined ? null : await measureDisk(dataDirectory);
  const fault = space && findDiskFault(space);
  if (fault !== null || !isCertain || error instanceof CodedError) return fault ?? error;
  const message = `A disk is full (${toErrorRecord(error).message}). Free some space, and try again.`;
  return new CodedError('DISK_FULL', message, {}, { cause: error });
}

function reservePath(dataDirectory: string): string {
  return join(dirname(dataDirectory), 'reserve');
}

import { createReadStream, statSync } from 'node:fs';
import { type BackupSource, type BackupTarget, invalidBackup } from '#actors/pocket/persistence/io/backup/backup.ts';
import { directorySource, directoryTarget } from '#actors/pocket/persistence/io/backup/directory.ts';
import { fileTarget, pipeTarget, streamSource } from '#actors/pocket/persistence/io/backup/stream.ts';
import { withCleanUp } from '../../process/signals.ts';
import { usageError } from '../../terminal/terminal.ts';

/** A signal discards what `work` has written, and then ends the process. @param path `-` for standard output */
export async function withTarget<T>(
  path: string,
  isCompressed: boolean,
  work: (target: BackupTarget) => Promise<T>,
): Promise<T> {
  const target = await openTarget(path, isCompressed);
  return withCleanUp(
    () => work(target),
    () => target.discard(),
  );
}

async function openTarget(path: string, isCompressed: boolean): Promise<BackupTarget> {
  if (path === '-') return pipeTarget(process.stdout, 'standard output');
  return isCompressed ? fileTarget(path) : directoryTarget(path);
}

/** @param path `-` for standard input */
export async function withSource(path: string, work: (source: BackupSource) => Promise<void>): Promise<void> {
  if (path === '-' && process.stdin.isTTY) throw usageError('pipe the backup into the command, or name its file');
  if (path !== '-') {
    const entry = statSync(path, { throwIfNoEntry: false });
    if (entry === undefined) throw invalidBackup(`${path} does not exist. Name the directory or file of a backup.`);
    if (entry.isDirectory()) return work(directorySource(path));
  }
  const input = path === '-' ? process.stdin : createReadStream(path);
  try {
    await work(await streamSource(input, path === '-' ? 'standard input' : path));
  } finally {
    input.destroy();
  }
}

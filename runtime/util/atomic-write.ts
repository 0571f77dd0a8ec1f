import { promises, renameSync, rmSync, writeFileSync } from 'node:fs';

/**
 * Writes a file atomically: a reader never sees partial content. After a power failure, the file may have its previous
 * content.
 */
export function writeFileAtomically(path: string, text: string | Uint8Array, mode = 0o644): void {
  const fresh = `${path}.${process.pid}.new`;
  try {
    // Never write through an existing file. It could be a link planted by a user with write access to the directory.
    rmSync(fresh, { force: true });
    writeFileSync(fresh, text, { mode, flush: true, flag: 'wx' });
    renameSync(fresh, path);
  } catch (error) {
    rmSync(fresh, { force: true });
    throw error;
  }
}

/** Makes the creation, renaming and deletion of a directory's files survive a power failure. */
export async function syncDirectory(path: string): Promise<void> {
  // A directory cannot be opened on Windows, and need not be synced there.
  if (process.platform === 'win32') return;
  await using handle = await promises.open(path, 'r');
  await handle.sync();
}

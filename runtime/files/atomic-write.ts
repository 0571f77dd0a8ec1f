import { renameSync, rmSync, writeFileSync } from 'node:fs';

/** Writes a file that a reader sees complete or not at all, after a power failure, too: then it may be the one before. */
export function writeFileAtomically(path: string, text: string | Uint8Array, mode = 0o644): void {
  const fresh = `${path}.${process.pid}.new`;
  try {
    // Never through what lies there already: it could be a link, planted by a user who may write in the folder.
    rmSync(fresh, { force: true });
    writeFileSync(fresh, text, { mode, flush: true, flag: 'wx' });
    renameSync(fresh, path);
  } catch (error) {
    rmSync(fresh, { force: true });
    throw error;
  }
}

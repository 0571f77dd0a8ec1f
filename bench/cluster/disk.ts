import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** The bytes that the files below a directory occupy, except in subdirectories named `skipped`. */
export function diskBytes(directory: string, skipped: string): number {
  let bytes = 0;
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    const path = join(directory, entry.name);
    if (!entry.isDirectory()) bytes += 512 * (statSync(path, { throwIfNoEntry: false })?.blocks ?? 0);
    else if (entry.name !== skipped) bytes += diskBytes(path, skipped);
  }
  return bytes;
}

import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** The bytes that the files below a directory occupy, except for files and subdirectories whose name matches. */
export function diskBytes(directory: string, skipped: RegExp): number {
  let bytes = 0;
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    if (skipped.test(entry.name)) continue;
    const path = join(directory, entry.name);
    if (!entry.isDirectory()) bytes += 512 * (statSync(path, { throwIfNoEntry: false })?.blocks ?? 0);
    else bytes += diskBytes(path, skipped);
  }
  return bytes;
}

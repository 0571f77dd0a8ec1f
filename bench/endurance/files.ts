import { lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { unlessGone } from '../support/processes.ts';

/** The entries of a directory, or none if it does not exist. */
export function namesIn(directory: string): string[] {
  return unlessGone(() => readdirSync(directory), []);
}

/** The size and number of the files at or below a path. Files may be created or removed during the scan. */
export function measureFiles(path: string): { bytes: number; count: number } {
  const status = lstatSync(path, { throwIfNoEntry: false });
  if (status === undefined) return { bytes: 0, count: 0 };
  if (!status.isDirectory()) return { bytes: status.size, count: 1 };
  return namesIn(path)
    .map((name) => measureFiles(join(path, name)))
    .reduce((a, b) => ({ bytes: a.bytes + b.bytes, count: a.count + b.count }), { bytes: 0, count: 0 });
}

import { readdirSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';

const TORN_BYTES = 10;

/** The last non-empty file of each kind in a directory. Names that differ only in numbers are of one kind. */
export function filesByKind(directory: string): string[] {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort();
  const full = names.filter((name) => {
    const found = statSync(join(directory, name), { throwIfNoEntry: false });
    return found?.isFile() === true && found.size > 0;
  });
  return [...new Map(full.map((name) => [name.replaceAll(/\d+/g, 'N'), name])).values()];
}

/** Cuts off the end of a file, as a lost write would. */
export function truncateFile(path: string): void {
  truncateSync(path, Math.max(0, statSync(path).size - TORN_BYTES));
}

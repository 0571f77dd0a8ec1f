import { readdirSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';

const TORN_BYTES = 10;
/** Slots and file numbers are not padded, so 59000 must follow 9000. */
const byNumber = new Intl.Collator('en', { numeric: true }).compare;

/**
 * The newest non-empty file of each kind in a directory. Names that differ only in numbers are of one kind. Unfinished
 * files are left out, because a node never reads them.
 */
export function filesByKind(directory: string): Map<string, string> {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort(byNumber);
  const full = names.filter((name) => {
    const found = statSync(join(directory, name), { throwIfNoEntry: false });
    return found?.isFile() === true && found.size > 0 && !name.endsWith('.new');
  });
  return new Map(full.map((name) => [name.replaceAll(/\d+/g, 'N'), name]));
}

/** Cuts off the end of a file, as a lost write would. */
export function truncateFile(path: string): void {
  truncateSync(path, Math.max(0, statSync(path).size - TORN_BYTES));
}

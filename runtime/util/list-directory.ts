import { readdirSync } from 'node:fs';

const DESKTOP_FILE = /(?:^|\/)(?:\.DS_Store|\._[^/]*|Thumbs\.db|desktop\.ini)$|:Zone\.Identifier$/;

/**
 * True for the metadata that macOS and Windows leave in any directory. A filter by extension does not exclude it: an
 * archive made on macOS has a binary `._key.json` beside `key.json`.
 */
export function isDesktopFile(path: string): boolean {
  return DESKTOP_FILE.test(path);
}

/** The names in a directory, without desktop files. */
export function listDirectory(directory: string | URL, { recursive = false } = {}): string[] {
  return readdirSync(directory, { recursive, encoding: 'utf8' }).filter((name) => !isDesktopFile(name));
}

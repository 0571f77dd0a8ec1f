import { accessSync, constants, existsSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { usageError } from '../../terminal/terminal.ts';

/** The time in a default file name, such as `20270106T055411Z`. */
export function fileTime(): string {
  return new Date().toISOString().replace(/[-:]|\.\d+/g, '');
}

/** Checks a new file's path before the wait for its content. Only the owner can read the file. @throws USAGE */
export function planOutput(file: string): { path: string; write(content: string | Uint8Array): void } {
  const path = resolve(file);
  if (existsSync(path)) throw usageError(`${path} exists. Give --out the name of a new file`);
  accessSync(dirname(path), constants.W_OK);
  return { path, write: (content) => writeFileSync(path, content, { flag: 'wx', mode: 0o600 }) };
}

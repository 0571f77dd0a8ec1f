import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/** Directories of generated files. */
const MADE = /[\\/](node_modules|wasm[\\/]build|pocket[\\/]chain|results)$/;

/** The modification time of a file, or of the newest file in a directory. 0 if the path does not exist. */
export function newestMs(path) {
  if (!existsSync(path)) return 0;
  const status = statSync(path);
  if (!status.isDirectory()) return status.mtimeMs;
  let newest = status.mtimeMs;
  for (const entry of readdirSync(path)) {
    if (!MADE.test(join(path, entry))) newest = Math.max(newest, newestMs(join(path, entry)));
  }
  return newest;
}

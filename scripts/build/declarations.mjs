import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** These declaration files of a directory, and all that they refer to. */
export function findDeclarations(directory, entries) {
  const needed = new Set(entries.map((entry) => join(directory, entry)));
  for (const file of needed) {
    for (const [, path] of readFileSync(file, 'utf8').matchAll(/(?: from |import[ (])['"]([.#][^'"]+)\.ts['"]/g)) {
      needed.add(`${path.startsWith('#') ? join(directory, path.slice(1)) : join(dirname(file), path)}.d.ts`);
    }
  }
  return needed;
}

import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** These declaration files, and all that they refer to. */
export function findDeclarations(entries) {
  const needed = new Set(entries);
  for (const file of needed) {
    for (const [, path] of readFileSync(file, 'utf8').matchAll(/(?: from |import[ (])['"](\.[^'"]+)\.ts['"]/g)) {
      needed.add(join(dirname(file), `${path}.d.ts`));
    }
  }
  return needed;
}

/** Lets the test files of one module share a process. Loading and compiling the module takes longer than most tests. */
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';

/** A file that changes or measures its whole process gets its own. */
const PROCESS_STATE =
  /process\.env\S* = |assign\(process\.env|process\.(on|chdir|memoryUsage)\(|globalThis|syncBuiltinESMExports/;
const MODULE = /^(actors\/pocket\/[^/]+|(actors|test)\/[^/]+|[^/]+)/;

/** Each file is a suite, so that its hooks apply only to its own tests. It is loaded when the previous one has ended. */
function wrapperOf(root, files) {
  const suiteOf = (file) =>
    `await describe(${JSON.stringify(relative(root, file))}, () => import(${JSON.stringify(pathToFileURL(file))}));\n`;
  return `import { describe } from 'node:test';\n${files.map(suiteOf).join('')}`;
}

/**
 * Writes the modules that each run up to `most` files into `directory`.
 * @returns what `node --test` must run in place of `files`
 */
export function shareProcesses(dist, files, directory, most) {
  const modules = new Map();
  for (const file of files) {
    const name = PROCESS_STATE.test(readFileSync(file, 'utf8')) ? file : MODULE.exec(relative(dist, file))[0];
    modules.set(name, [...(modules.get(name) ?? []), file]);
  }
  return [...modules].flatMap(([name, all]) => {
    if (all.length === 1) return all;
    const count = Math.ceil(all.length / most);
    return Array.from({ length: count }, (_, part) => {
      const own = all.filter((_file, index) => index % count === part);
      const path = join(directory, `${name.replaceAll('/', '-')}-${part + 1}.mjs`);
      writeFileSync(path, wrapperOf(dirname(dist), own));
      return path;
    });
  });
}

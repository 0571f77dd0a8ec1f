/** Lets the test files of one module share a process. Loading and compiling the module takes longer than most tests. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compiledOf } from './select.mjs';

/** A file that changes or measures its whole process gets its own. */
const PROCESS_STATE =
  /process\.env\S* = |assign\(process\.env|process\.(on|chdir|memoryUsage)\(|globalThis|syncBuiltinESMExports|queryObjects/;
const MODULE = /^(actors\/pocket\/[^/]+|(actors|test)\/[^/]+|[^/]+)/;

/** Each file is a suite, so that its hooks apply only to its own tests. It is loaded when the previous one has ended. */
function wrapperOf(files) {
  const suiteOf = (path) =>
    `await describe(${JSON.stringify(path)}, () => import(${JSON.stringify(pathToFileURL(path))}));\n`;
  return `import { describe } from 'node:test';\n${files.map(compiledOf).map(suiteOf).join('')}`;
}

/** A process is the module that `node --test` starts, and the files that it runs. */
export function ownProcess(file) {
  return { path: compiledOf(file), files: [file] };
}

/** Returns processes that each run up to `most` files. Their modules are written into `directory`. */
export function shareProcesses(files, directory, most) {
  const modules = new Map();
  for (const file of files) {
    const name = PROCESS_STATE.test(readFileSync(compiledOf(file), 'utf8')) ? file : MODULE.exec(file)[0];
    modules.set(name, [...(modules.get(name) ?? []), file]);
  }
  return [...modules].flatMap(([name, all]) => {
    if (all.length === 1) return all.map(ownProcess);
    const count = Math.ceil(all.length / most);
    return Array.from({ length: count }, (_, part) => {
      const own = all.filter((_file, index) => index % count === part);
      const path = join(directory, `${name.replaceAll('/', '-')}-${part + 1}.shared.mjs`);
      writeFileSync(path, wrapperOf(own));
      return { path, files: own };
    });
  });
}

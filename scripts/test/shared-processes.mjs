/** Lets related test files share a process. Loading and compiling their modules takes longer than most tests. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isIntegration } from './select.mjs';

/** With this line, a file that changes or measures its whole process asks for its own. */
const OWN_PROCESS = /^\/\/ @own-process\b/m;
const MODULE = /^(actors\/pocket\/[^/]+|test\/[^/]+\/[^/]+(?=\/)|(actors|test)\/[^/]+|[^/]+)/;

const pocket = (...names) => names.map((name) => `actors/pocket/${name}`);

/**
 * A unit file joins the first group that has its directory, or else the group `others`. Apart from `runtime`, the groups
 * take about equally long.
 */
export const GROUPS = {
  runtime: ['runtime', 'test/contracts/actors'],
  ledger: ['chain', ...pocket('persistence', 'utility'), 'test/simulators/ledger'],
  relays: [...pocket('fisherman', 'gateway', 'ibc-relayer', 'miner', 'relay', 'servicer'), 'test/simulators/gateway'],
  consensus: ['actors/pocket', 'test/simulators'],
};

/** These tests start many threads, which a changed flag slows down. */
const THREADED = ['runtime', 'test/contracts/restarts'];
/** These groups take longest, or wait longest, so they start first. */
export const SLOW = [...THREADED, 'test/compatibility/upgrade', 'test/contracts/sql', 'test/crashes/read-sweep'];

const isIn = (directories, path) => directories.some((directory) => `${path}/`.startsWith(`${directory}/`));

const UNIT = {
  groupOf: (file) => Object.keys(GROUPS).find((name) => isIn(GROUPS[name], file)) ?? 'others',
  most: Infinity,
};
/** Fewer integration files share a process, so that all cores have work until the end. */
const INTEGRATION = { groupOf: (file) => MODULE.exec(file)[0], most: 8 };

/** V8's optimizer takes a fifth of a test's CPU time, and the test ends before inlining pays off. */
const NO_INLINING = `import { setFlagsFromString } from 'node:v8';
setFlagsFromString('--no-turbo-inlining');
`;

/** Each file is a suite, so that its hooks apply only to its own tests. It is loaded when the previous one has ended. */
function wrapperOf(files) {
  const suiteOf = (path) =>
    `await describe(${JSON.stringify(path)}, () => import(${JSON.stringify(pathToFileURL(path))}));\n`;
  return `import { describe } from 'node:test';\n${files.map(suiteOf).join('')}`;
}

/** A process is the module that `node --test` starts, and the files that it runs. */
export function ownProcess(file) {
  return { path: file, files: [file] };
}

/** Returns processes that run these files. Their modules are written into `directory`. */
export function shareProcesses(files, directory) {
  const { groupOf, most } = files.some(isIntegration) ? INTEGRATION : UNIT;
  const groups = new Map();
  for (const file of files) {
    const name = OWN_PROCESS.test(readFileSync(file, 'utf8')) ? file : groupOf(file);
    groups.set(name, [...(groups.get(name) ?? []), file]);
  }
  return [...groups].flatMap(([name, all]) => {
    if (all.length === 1 && !isIn(SLOW, name)) return all.map(ownProcess);
    const count = Math.max(1, Math.ceil(all.length / most));
    return Array.from({ length: count }, (_, part) => {
      const own = all.filter((_file, index) => index % count === part);
      // Node.js starts the processes in the order of their paths.
      const path = join(
        directory,
        `${isIn(SLOW, name) ? '0-' : ''}${name.replaceAll('/', '-')}-${part + 1}.shared.mjs`,
      );
      writeFileSync(path, (isIn(THREADED, name) ? '' : NO_INLINING) + wrapperOf(own));
      return { path, files: own };
    });
  });
}

/** Parses a Dockerfile and its ignore file, as far as scripts/check/image.mjs needs. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

/** @returns the instructions in order, with comments removed and continued lines joined */
export function parseDockerfile(text) {
  return text
    .replaceAll(/^\s*#.*\n/gm, '')
    .replaceAll('\\\n', '')
    .split('\n')
    .filter((line) => line.trim() !== '')
    .map((line) => /^(?<instruction>[A-Z]+)\s+(?<argument>.*)$/.exec(line).groups);
}

const WILDCARDS = { '**/': '(?:.*/)?', '**': '.*', '*': '[^/]*', '?': '[^/]', '.': '\\.' };

/** A pattern matches a path and everything below it. */
function parseRule(line) {
  const source = line.replace(/^!/, '').replaceAll(/\*\*\/?|[*?.]/g, (wildcard) => WILDCARDS[wildcard]);
  return { isException: line.startsWith('!'), pattern: new RegExp(`^${source}(?:/|$)`) };
}

/** Lists the files of the build context. As in Docker, the last matching line of the ignore file decides. */
export function contextFiles(root, ignoreText) {
  const rules = ignoreText
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map(parseRule);
  const filesBelow = (directory) =>
    readdirSync(join(root, directory), { withFileTypes: true }).flatMap((entry) => {
      const path = join(directory, entry.name);
      const last = rules.findLastIndex(({ pattern }) => pattern.test(path));
      const isIncluded = last === -1 || rules[last].isException;
      if (!entry.isDirectory()) return isIncluded ? [path] : [];
      // A later exception can include files below an excluded directory.
      return isIncluded || rules.slice(last).some(({ isException }) => isException) ? filesBelow(path) : [];
    });
  return filesBelow('');
}

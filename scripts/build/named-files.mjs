/**
 * Checks that the package contains every file that a bundle names. A thread's module or a kernel is loaded by URL, which
 * esbuild does not follow, and perhaps only on some machines.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';

/** `new URL(name, base)`, where the base is the bundle itself or `BUILT` of runtime/built.ts. */
const NAMED = /new URL\(\s*(?:[\w.]+\s*\?\?\s*)?([^;]{1,200}?),\s*(import\.meta\.url|moduleUrl|BUILT\d*)\s*\)/g;
/** A call of `entryUrl` of runtime/built.ts. */
const ENTRY = /\bentryUrl\d*\(\s*"(?:[^"]*\/)?([^"]+)",\s*(import\.meta\.url|moduleUrl)\s*\)/g;
const LITERAL = /^(["'`])(.*)\1$/;

/** Names that need not be in the package, or that cannot be resolved here. */
const EXEMPT = [
  // Only an actor without a bundle is loaded from these two.
  /^\.\.\/\.\.\/worker\.ts$/,
  /^\.\.\/actors\/\$\{\w+\}\/index\.ts$/,
  // bundle.mjs writes one for every actor.
  /^threads\/\$\{\w+\}\.js$/,
  // It is absent outside a Git checkout.
  /^threads\/commit\.txt$/,
];

/**
 * What is wrong with the names in one bundle.
 * @param path of the bundle, from the root
 * @param isShipped takes a path from the root
 */
export function findUnshipped(path, text, isShipped) {
  // esbuild breaks long lines, also inside strings.
  const urls = text.replaceAll('\\\n', '').replace(ENTRY, 'new URL("$1.js",$2)');
  return [...urls.matchAll(NAMED)].flatMap(([, expression, base]) => {
    if (expression.startsWith('IS_SOURCE')) return [];
    const name = LITERAL.exec(expression)?.[2];
    if (EXEMPT.some((pattern) => pattern.test(name))) return [];
    if (name === undefined || name.includes('${')) return [`${path} computes the name of a file: ${expression}`];
    const file = join(base.startsWith('BUILT') ? 'dist' : dirname(path), name);
    return isShipped(file) ? [] : [`${path} names ${file}, which is not in the package`];
  });
}

/** @throws if a bundle in the directory names a file that the package lacks */
export function checkNamedFiles(root, directory) {
  const { files } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  // A directory counts if the package has anything from it.
  const isListed = (file) => files.some((entry) => file.startsWith(`${entry}/`) || `${entry}/`.startsWith(file));
  const isShipped = (file) => isListed(file) && existsSync(join(root, file));
  const problems = readdirSync(directory)
    .filter((name) => /\.c?js$/.test(name))
    .map((name) => join(directory, name))
    .flatMap((file) => findUnshipped(relative(root, file), readFileSync(file, 'latin1'), isShipped));
  if (problems.length > 0) throw new Error(problems.join('\n'));
}

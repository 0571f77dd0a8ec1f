/**
 * Evaluates a module when one of its exports is first read, and not when it is imported. A command imports the schemas
 * of everything that it might do, and needs few of them. Only `import { … } from` is deferred. Each use of such a name
 * then calls a getter, so this is not for hot code.
 */
import { readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, join, relative, sep } from 'node:path';

const NAMED_IMPORT = /^import \{([^}]*)\} from '([^']+)';$/gm;

/**
 * @param root the directory from which paths are named in the bundle
 * @param filter matches the specifiers to defer. Nothing may rely on a side effect of these modules, or of their imports.
 */
export function deferredImports(root, filter) {
  return {
    name: 'deferred-imports',
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /^selected:/ }, ({ importer }) => ({ path: importer, namespace: 'selected' }));
      onResolve({ filter, namespace: 'file' }, ({ path, importer, kind }) => {
        if (kind !== 'import-statement' || !importer.endsWith('.ts')) return undefined;
        const names = findImportedNames(readFileSync(importer, 'utf8'), path);
        if (names.length === 0) return undefined;
        const target = path.startsWith('.') ? `./${relative(root, join(dirname(importer), path))}` : path;
        return { path: [target.replaceAll(sep, '/'), ...names].join(','), namespace: 'deferred', sideEffects: false };
      });
      // esbuild reads an import from a CommonJS module at each use, and evaluates a required module at the call.
      onLoad({ filter: /./, namespace: 'deferred' }, ({ path }) => {
        const [target, ...names] = path.split(',');
        const load = `(loaded ??= require('${isBuiltin(target) ? target : 'selected:'}'))`;
        const getters = names.map((name) => `get ${name}() { return ${load}.${name}; }`);
        return { contents: `let loaded; module.exports = { ${getters} };` };
      });
      // Requiring the module itself would keep its unused exports in the bundle.
      onLoad({ filter: /./, namespace: 'selected' }, ({ path }) => {
        const [target, ...names] = path.split(',');
        return { contents: `export { ${names} } from '${target}';`, resolveDir: root };
      });
    },
  };
}

/** The values that a source text imports from a specifier. Empty if it also names the specifier in any other way. */
function findImportedNames(source, specifier) {
  const lists = [...source.matchAll(NAMED_IMPORT)].filter((match) => match[2] === specifier).map((match) => match[1]);
  if (source.split(`'${specifier}'`).length - 1 !== lists.length) return [];
  return lists
    .flatMap((list) => list.split(','))
    .map((entry) => entry.trim())
    .filter((entry) => entry !== '' && !entry.startsWith('type '))
    .map((entry) => entry.split(' ')[0]);
}

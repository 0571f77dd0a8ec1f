/**
 * Points a release's tests at the package `potoroo`, without editing them. They import public names from internal
 * modules, so each module that defines such a name is replaced by one that takes it from the package.
 */
import { posix } from 'node:path';

/** The text of source files, by their path from the root. */
export type Sources = ReadonlyMap<string, string>;

/** The entry of each library. */
export const LIBRARIES: Readonly<Record<string, string>> = {
  'runtime/index.ts': 'potoroo/actors',
  'sdk/client.ts': 'potoroo/client',
  'sdk/light-client.ts': 'potoroo/light-client',
};

/** All other files keep the released modules, so that fixtures and expected values do not follow the current code. */
const TEST_CODE = /\.test\.ts$|^test\/|^sdk\/.*\/testing\//;
const REEXPORT = /^export (type )?(?:\{([^}]*)\}|\*(?: as (\w+))?) from '(.*)';$/gm;
const DECLARATION = /^export (?:async )?(function|const|class|interface|type) (\w+)/gm;
const OWN_IMPORT = /(?<=(?:from |import\(?) ?')[.#][^']*\.ts(?=')/g;

const locate = (importer: string, specifier: string): string =>
  specifier.startsWith('#') ? specifier.slice(1) : posix.join(posix.dirname(importer), specifier);
const toReleased = (path: string): string => path.replace(/\.ts$/, '.released.ts');
const isValue = (name: string): boolean => !name.startsWith('type ');
const asType = (name: string): string => (isValue(name) ? `type ${name}` : name);

interface Reexport {
  readonly module: string;
  /** As in an export list: `Client`, `type Trust`. */
  readonly names: readonly string[];
  /** The name after `export * as`. */
  readonly namespace: string | undefined;
}

function listReexports(sources: Sources, file: string): Reexport[] {
  return [...sources.get(file)!.matchAll(REEXPORT)].map(([, typeOnly, list, namespace, specifier]) => {
    const module = locate(file, specifier!);
    const names = list?.match(/\w[\w ]*\w/g) ?? listExports(sources, module);
    return { module, names: typeOnly ? names.map(asType) : names, namespace };
  });
}

function listExports(sources: Sources, file: string): string[] {
  const declared = [...sources.get(file)!.matchAll(DECLARATION)].map(([, kind, name]) =>
    kind === 'interface' || kind === 'type' ? asType(name!) : name!,
  );
  return [...declared, ...listReexports(sources, file).flatMap(({ names, namespace }) => namespace ?? names)];
}

function takeFrom(library: string, { names, namespace }: Reexport): string {
  if (namespace === undefined) return `export { ${names} } from '${library}';\n`;
  return `import { ${namespace} } from '${library}';\nexport const { ${names.filter(isValue)} } = ${namespace};\n`;
}

/** The statements that replace the public names of each module. Of two libraries that export one, the last counts. */
function listReplacements(sources: Sources): Map<string, string> {
  const replacements = new Map<string, string>();
  for (const [entry, library] of Object.entries(LIBRARIES)) {
    // Naming every export makes a lost one an error, even if no test uses it.
    replacements.set(entry, `export { ${listExports(sources, entry)} } from '${library}';\n`);
    const reexports = listReexports(sources, entry);
    for (const { module } of reexports) {
      const statements = reexports.filter((one) => one.module === module).map((one) => takeFrom(library, one));
      replacements.set(module, statements.join(''));
    }
  }
  return replacements;
}

/** Returns all sources. A replaced module moves to NAME.released.ts, and still provides its internal names. */
export function redirectExports(sources: Sources): Sources {
  const replacements = listReplacements(sources);
  const result = new Map<string, string>();
  for (const [file, text] of sources) {
    const keepReleased = (specifier: string): string =>
      replacements.has(locate(file, specifier)) ? toReleased(specifier) : specifier;
    const path = replacements.has(file) ? toReleased(file) : file;
    result.set(path, TEST_CODE.test(file) ? text : text.replace(OWN_IMPORT, keepReleased));
  }
  for (const [file, statements] of replacements) {
    const internals = file in LIBRARIES ? '' : `export * from './${toReleased(posix.basename(file))}';\n`;
    result.set(file, internals + statements);
  }
  return result;
}

import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { listDirectory } from '#runtime/util/list-directory.ts';

/** A compiled module of the node and what it exports. */
export interface FoundModule {
  /** The directory relative to the root, such as `actors/pocket/rpc`. */
  readonly directory: string;
  readonly exports: Readonly<Record<string, unknown>>;
}

/** The directories of the product's code. */
const SOURCES = [
  'runtime',
  'wasm',
  'config',
  'actors',
  'api',
  'chain',
  'keys',
  'nodes',
  'sdk',
  'load',
  'local-network',
  'cli',
  'bench',
  'operator/core',
  'web',
];

/** Imports every module whose file name matches, in the order of their paths. */
export async function findModules(built: string, name: RegExp): Promise<FoundModule[]> {
  const files = SOURCES.flatMap((source) => filesUnder(join(built, source))).filter((file) =>
    name.test(file.slice(file.lastIndexOf('/') + 1)),
  );
  const found: FoundModule[] = [];
  for (const file of files.sort()) {
    const exports = (await import(pathToFileURL(file).href)) as Record<string, unknown>;
    found.push({ directory: relative(built, join(file, '..')), exports });
  }
  return found;
}

function filesUnder(directory: string): string[] {
  try {
    return listDirectory(directory, { recursive: true })
      .map((file) => join(directory, file).replaceAll('\\', '/'))
      .filter((file) => file.endsWith('.js') && !file.endsWith('.test.js'));
  } catch {
    // A source directory may not have been built.
    return [];
  }
}

/** Formats a Markdown table, escaping its cells. */
export function markdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|').replaceAll('\n', ' ')).join(' | ')} |`;
  return [line(head), `|${head.map(() => '---|').join('')}`, ...rows.map(line)].join('\n');
}

/** The first line of every generated page. */
export const GENERATED = '<!-- Generated from the code by `npm run docs`. Do not edit. -->\n';

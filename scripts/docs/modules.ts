import { globSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';

/** A module of the node and what it exports. */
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
export async function findModules(root: string, name: RegExp): Promise<FoundModule[]> {
  const files = globSync(`{${SOURCES}}/**/*.ts`, {
    cwd: root,
    exclude: ['**/*.test.ts', '**/node_modules/**', 'wasm/assembly/**'],
  }).filter((file) => name.test(basename(file)));
  const found: FoundModule[] = [];
  for (const file of files.sort()) {
    const exports = (await import(pathToFileURL(join(root, file)).href)) as Record<string, unknown>;
    found.push({ directory: dirname(file), exports });
  }
  return found;
}

/** Formats a Markdown table, escaping its cells. */
export function markdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|').replaceAll('\n', ' ')).join(' | ')} |`;
  return [line(head), `|${head.map(() => '---|').join('')}`, ...rows.map(line)].join('\n');
}

/** The first line of every generated page. */
export const GENERATED = '<!-- Generated from the code by `npm run docs`. Do not edit. -->\n';

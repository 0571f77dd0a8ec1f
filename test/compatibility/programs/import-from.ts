import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

export function importFrom<Module>(checkout: string, path: string): Promise<Module> {
  return import(pathToFileURL(join(checkout, path)).href);
}

/** The file that a program gets for a name such as `potoroo/client` or `#config/load.ts`, if that checkout is its package. */
export function resolveLibrary(checkout: string, name: string): string {
  return createRequire(join(checkout, 'package.json')).resolve(name);
}

export function importLibrary<Module>(checkout: string, name: string): Promise<Module> {
  return import(pathToFileURL(resolveLibrary(checkout, name)).href);
}

import { existsSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import type { ExtensionContext } from './types.ts';

/** What `start` may return. */
export interface Hooks {
  ready?(): unknown;
  stop?(): unknown;
}

export interface Extension {
  start(context: ExtensionContext): Hooks | undefined | Promise<Hooks | undefined>;
}

/** Imports the default export of a user's file. @throws EXTENSION_INVALID */
export async function loadExtension(path: string): Promise<Extension> {
  const invalid = (problem: string, cause?: unknown): CodedError =>
    new CodedError('EXTENSION_INVALID', `${path} ${problem}`, { file: path }, { cause });
  if (!existsSync(path))
    throw invalid('does not exist. Correct `module` in config.json, which is relative to the home.');
  const { default: exported } = await import(pathToFileURL(path).href).catch((error: unknown) => {
    // The syntax error of an ES module does not carry its position.
    const advice = error instanceof SyntaxError ? '. `node --check` shows the line of a syntax error.' : '';
    throw invalid(`cannot be loaded: ${toErrorRecord(error).message}${advice}`, error);
  });
  // TypeScript's CommonJS output nests the default export.
  const extension = exported?.default ?? exported;
  if (typeof extension?.start !== 'function') throw invalid('must have `export default { start(context) { … } }`.');
  if (extension.uses?.length > 0 || extension.listens?.length > 0) {
    throw invalid('declares `uses` or `listens`, but an extension has no peers. Use `client` and `follow`.');
  }
  return extension;
}

/** Makes this thread import `potoroo/…` from the node's own installation, which may be in no node_modules. */
export function provideOwnPackage(): void {
  // A package can import itself by name.
  registerHooks({
    resolve: (specifier, context, next) =>
      next(specifier, specifier.startsWith('potoroo/') ? { ...context, parentURL: import.meta.url } : context),
  });
}

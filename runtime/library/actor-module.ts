/** Names an actor's module and finds its default export, for ES modules and for CommonJS. */
import { isAbsolute } from 'node:path';
import { pathToFileURL } from 'node:url';

/** The text of a URL, or the URL of an absolute path. A Windows path would otherwise pass for a URL. */
export function moduleUrlOf(module: unknown): string {
  if (typeof module === 'string' && isAbsolute(module)) return pathToFileURL(module).href;
  return String((module as URL | null)?.href ?? module);
}

/** `import()` gives all exports of a CommonJS module as its `default`. A compiled ES module has its own among them. */
export function defaultExportOf({ default: exported }: { default?: unknown }): unknown {
  if (typeof exported !== 'object' || exported === null || 'start' in exported) return exported;
  if ('default' in exported) return exported.default;
  return '__esModule' in exported ? undefined : exported;
}

/** Locates files from the sources, which tests run, and from the bundles, which are one level below dist/. */
const IS_SOURCE = import.meta.url.endsWith('.ts');

/** The build directory, dist/. */
export const BUILT = new URL(IS_SOURCE ? '../dist/' : '../', import.meta.url);

/**
 * The module that a thread or a process starts with: a source file, or the bundle of the same name.
 * @param path of the source file from the caller's directory, without its extension
 * @param caller the caller's `import.meta.url`
 */
export function entryUrl(path: string, caller: string): URL {
  return new URL(IS_SOURCE ? `${path}.ts` : `${path.slice(path.lastIndexOf('/') + 1)}.js`, caller);
}

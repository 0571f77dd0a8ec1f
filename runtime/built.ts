/** The build directory, dist/. This file, and every bundle that includes it, is one level below it. */
export const BUILT = new URL('../', import.meta.url);

/**
 * The extension of the modules: `.js` when compiled, `.ts` when Node runs the sources directly. It is not always this
 * file's own, because an actor's bundle ends in `.cjs`.
 */
export const EXTENSION = import.meta.url.endsWith('.ts') ? '.ts' : '.js';

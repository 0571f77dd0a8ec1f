/** The build directory, dist/. This file, and every bundle that includes it, is one level below it. */
export const BUILT = new URL('../', import.meta.url);

/** The extension of the modules: `.js` when compiled, `.ts` when Node runs the sources directly. */
export const EXTENSION = import.meta.url.slice(import.meta.url.lastIndexOf('.'));

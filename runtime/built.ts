/** The build directory, dist/. This file, and every bundle that includes it, is one level below it. */
export const BUILT = new URL('../', import.meta.url);

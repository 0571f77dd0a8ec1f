import type { Exception } from './verdict.ts';

/** The tests of the last release that expect a wrong result. See README.md. */
export const EXCEPTIONS: readonly Exception[] = [];

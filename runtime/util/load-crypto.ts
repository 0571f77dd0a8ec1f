import { createRequire } from 'node:module';

let loaded: typeof import('node:crypto') | undefined;

/** For code that every thread has. The module takes a twentieth of a thread's start, and some threads never need it. */
export function loadCrypto(): typeof import('node:crypto') {
  loaded ??= createRequire(import.meta.url)('node:crypto');
  return loaded!;
}

/** Property tests draw the same values in every run, unless SEED is set, so that they never fail at random. */
// biome-ignore-all lint/style/noRestrictedImports: every test gets the package through this file
import { configureGlobal } from 'fast-check';

configureGlobal({ seed: Number(process.env.SEED ?? 1) });

export * from 'fast-check';

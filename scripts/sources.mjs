import { readFileSync } from 'node:fs';

const project = JSON.parse(readFileSync(new URL('../tsconfig.json', import.meta.url), 'utf8'));

/** The source directories, from tsconfig.json. */
export const DIRECTORIES = project.include;

/** Directories and files that the build reads. */
export const SOURCES = [
  ...DIRECTORIES,
  'scripts',
  'patches',
  'tsconfig.json',
  'tsconfig.types.json',
  'asconfig.json',
  'package-lock.json',
];

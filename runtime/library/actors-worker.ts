/** The entry point of a thread that `supervise` starts. The bundle has its own (scripts/build/library.mjs). */
import { serveProgram } from './serve-program.ts';

serveProgram((url) => import(url));

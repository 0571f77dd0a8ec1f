/** command-script.mjs runs this as a process, so that the memory of all commands is freed before the bundles are made. */
import { readOutlines } from '#cli/program.ts';

console.log(JSON.stringify(await readOutlines()));

import { fileURLToPath } from 'node:url';
import { EXTENSION } from '#runtime/built.ts';

/** The CLI's own script, which also runs the nodes of local networks. */
export const SCRIPT = fileURLToPath(new URL(`./main${EXTENSION}`, import.meta.url));

import { fileURLToPath } from 'node:url';
import { entryUrl } from '#runtime/built.ts';

/** The CLI's own script, which also runs the nodes of local networks. */
export const SCRIPT = fileURLToPath(entryUrl('./main', import.meta.url));

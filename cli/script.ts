import { fileURLToPath } from 'node:url';

/** The CLI's own script, which also runs the nodes of local networks. */
export const SCRIPT = fileURLToPath(new URL('./main.js', import.meta.url));

/** The entry point of the `potoroo` command. */
import { runCommandLine } from './run.ts';

await runCommandLine();

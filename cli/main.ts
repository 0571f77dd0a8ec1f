/** The entry point of the `potoroo` command. */
// Records the build before a command can wait for anything.
import '#runtime/build-identity.ts';
import { runCommandLine } from './run.ts';

await runCommandLine();

import { CodedError } from '#runtime/errors.ts';
import { refuseDebugSignal } from '#runtime/io/process/debugger.ts';
import { type Outlines, runProgram } from './program.ts';
import { reportError } from './terminal/terminal.ts';

/** Runs the command that this process's arguments name, and exits. */
export async function runCommandLine(outlines?: Outlines): Promise<never> {
  refuseDebugSignal();
  // Some container runtimes start processes with a umask of 0. No file or directory of a node may be world-writable.
  process.umask(process.umask(0o077) | 0o002);
  // Errors outside the command's own promise chain also end in a coded line.
  process.on('uncaughtException', (error) => process.exit(reportError(error)));
  try {
    await runProgram(process.argv.slice(2), outlines);
  } catch (error) {
    process.exitCode = reportError(await withSuggestion(error));
  }
  // A full pipe takes the rest of the output only as its reader gets to it. The reader may also have left.
  for (const stream of [process.stdout, process.stderr]) {
    if (stream.writableLength > 0) await new Promise((resolve) => stream.on('error', resolve).write('', resolve));
  }
  // Exit even if an abandoned request or timer is still open.
  process.exit();
}

/** Commands that ask no node do not load the code that selects one. */
async function withSuggestion(error: unknown): Promise<unknown> {
  if (!(error instanceof CodedError) || error.code !== 'NODE_UNREACHABLE') return error;
  return (await import('./client/resolve-node.ts')).suggestLocalnet(error);
}

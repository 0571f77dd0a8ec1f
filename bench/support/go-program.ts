import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { ROOT } from './measure.ts';

/**
 * Builds the Go program in a directory of bench/peers. If that fails, prints a message and returns null.
 * @param title the program's display name
 * @param tags comma-separated build tags
 */
export function goProgram(name: string, title: string, tags = ''): string | null {
  const program = join(ROOT, 'dist', name);
  const directory = join(ROOT, 'bench', 'peers', name);
  const { error, status } = spawnSync('go', ['build', `-tags=${tags}`, '-o', program, '.'], {
    cwd: directory,
    stdio: ['ignore', 2, 2],
  });
  if (status === 0) return program;
  const reason = error ? 'there is no Go (https://go.dev/dl)' : 'it does not build';
  process.stderr.write(`${title} is left out: ${reason}\n`);
  return null;
}

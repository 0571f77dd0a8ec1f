/** `localnet` with stand-in nodes: <directory> [--blocks N] [--chaos MODE --seed S] [--json] */
import { fileURLToPath } from 'node:url';
import { runLocalnet } from '#cli/commands/localnet/run.ts';
import { reportError } from '#cli/terminal/terminal.ts';
import type { ChaosMode } from '#local-network/chaos/plan.ts';
import { entryUrl } from '#runtime/built.ts';

const [directory, ...options] = process.argv.slice(2);
const given = (name: string): string | undefined =>
  options.includes(name) ? options[options.indexOf(name) + 1] : undefined;
const [blocks, mode] = [given('--blocks'), given('--chaos')];
try {
  process.exitCode = await runLocalnet({
    directory: directory!,
    validators: undefined,
    databaseUrl: undefined,
    blocks: blocks === undefined ? undefined : Number(blocks),
    load: undefined,
    chaos: mode === undefined ? undefined : { mode: mode as ChaosMode, seed: Number(given('--seed')) },
    json: options.includes('--json'),
    script: fileURLToPath(entryUrl('./stand-in-node', import.meta.url)),
  });
} catch (error) {
  process.exitCode = reportError(error);
}

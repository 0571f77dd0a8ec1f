import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { outputOf } from '#test/support/command.ts';
import { ROOT } from '#test/support/pages.ts';

export const MODEL = 'test/simulators/voting-model/voting.pml';

const LIMIT_MS = 120_000;
const MAX_MEMORY_MB = 1_024;
const MAX_DEPTH = 10_000;
const HASH_TABLE_BITS = 20;

export interface Search {
  readonly states: number;
  /** The votes and crashes that lead to the model's goal, or null if no reachable state is a goal. */
  readonly trace: string | null;
}

/**
 * Searches the variant of the model that these preprocessor flags select.
 * @throws if the search hits a limit, or ends with an error other than the goal
 */
export async function search(flags: readonly string[]): Promise<Search> {
  const { report, trace } = await verify(flags, ['-Og']);
  return { states: Number(/(\S+) states, stored/.exec(report)?.[1]), trace };
}

/** What a small variant prints in all of its runs. @throws like `search`, and if it reaches the goal */
export async function printAllRuns(flags: readonly string[]): Promise<string> {
  const { report, trace } = await verify(flags, ['-O0', '-DPRINTF']);
  assert.equal(trace, null);
  return report;
}

async function verify(flags: readonly string[], gccOptions: readonly string[]) {
  const cwd = temporaryDirectory();
  const run = (...command: string[]): Promise<string> => outputOf(command, { cwd, timeout: LIMIT_MS });
  const defines = flags.map((flag) => `-D${flag}`);
  copyFileSync(join(ROOT, MODEL), join(cwd, 'model.pml'));
  await run('spin', ...defines, '-a', 'model.pml');
  await run('gcc', ...gccOptions, '-DSAFETY', '-DNOREDUCE', `-DMEMLIM=${MAX_MEMORY_MB}`, '-o', 'pan', 'pan.c');

  // The verifier exits with 0 even after an error or at a limit, so only its report shows the result.
  const report = await run('./pan', '-n', `-m${MAX_DEPTH}`, `-w${HASH_TABLE_BITS}`);
  assert.match(report, /^Full statespace search/m);
  assert.doesNotMatch(report, /max search depth too small|MEMLIM|out of memory/);
  if (/assertion violated +!\(isGoal\)/.test(report)) {
    return { report, trace: await run('spin', ...defines, '-t', '-B', 'model.pml') };
  }
  assert.match(report, /errors: 0$/m);
  assert.doesNotMatch(report, /Search not completed/);
  return { report, trace: null };
}

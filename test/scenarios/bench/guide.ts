import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Run, runSchema } from '#load/record/run.ts';
import { codeBlocks } from '#test/support/pages.ts';

export const GUIDE = 'docs/operate/benchmark.md';

/** The commands below a heading, with short runs. */
export function commandsOf(heading: string, page = GUIDE): string {
  const code = codeBlocks(page, 'sh').get(heading) ?? assert.fail(`${page} has no commands in "${heading}"`);
  return code.replaceAll('--seconds 30', '--seconds 6 --warm-up 2').replace('+1 min', '+20 sec');
}

export function recordIn(...path: string[]): Run {
  return runSchema.parse(JSON.parse(readFileSync(join(...path, 'run.json'), 'utf8')));
}

/** Asserts that every transaction of the run was committed, and returns their number. */
export function countCommitted({ steps }: Run): number {
  for (const { transactions } of steps)
    assert.equal(transactions.committed, transactions.offered, JSON.stringify(transactions));
  return steps.reduce((sum, { transactions }) => sum + transactions.committed, 0);
}

/** Runs a release's tests, examples and recipes against the current build. See README.md. */
import assert from 'node:assert/strict';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { runScenario } from '#test/support/scenario.ts';
import { step } from '#test/support/step.ts';
import { CHANGED_DEFAULTS } from './defaults/changes.ts';
import { EXCEPTIONS } from './exceptions.ts';
import { listSuites } from './suites.ts';
import { type Failure, findProblems } from './verdict.ts';
import { createWorkspace } from './workspace.ts';

const { values, positionals } = parseArgs({ allowPositionals: true, options: { full: { type: 'boolean' } } });
const [checkout, ...parts] = positionals;
assert.ok(checkout, 'usage: npm run test:e2e -- compatibility -- CHECKOUT [--full] [PART…]');
const release = resolve(process.env.INIT_CWD ?? '.', checkout);

await runScenario('compatibility', async ({ directory }) => {
  const workspace = join(directory, 'release');
  const files = await step("compile the release's tests", () => createWorkspace(release, workspace));
  const suites = listSuites(release, workspace, files);
  const chosen = suites.filter(({ name, isFullOnly }) =>
    parts.length > 0 ? parts.some((part) => name.includes(part)) : values.full || !isFullOnly,
  );
  assert.ok(chosen.length > 0, `No suite matches ${parts.join(' ')}.`);

  const failures: Failure[] = [];
  for (const { name, run } of chosen) {
    const failed = await run();
    console.log(`${name}: ${failed.length} failed`);
    failures.push(...failed.map((failure) => ({ suite: name, ...failure })));
  }
  const leftOut = suites.filter((suite) => !chosen.includes(suite)).map(({ name }) => name);
  const changes = CHANGED_DEFAULTS.map(({ name, change }) => ({ suite: 'defaults', test: name, error: change }));
  const problems = findProblems(failures, [...EXCEPTIONS, ...changes], leftOut);
  for (const problem of problems) console.error(`\n${problem}`);
  assert.ok(problems.length === 0, 'The build differs from the release. See test/compatibility/programs/README.md.');
  console.log(`Differences that are listed with a reason: ${failures.length}`);
});

import { run } from 'node:test';
import { inspect } from 'node:util';
import { runProgram } from '#test/support/command.ts';
import type { FailedTest } from './verdict.ts';

/** Runs a compiled test file in a process of its own. */
export async function runTestFile(path: string): Promise<FailedTest[]> {
  const failures: FailedTest[] = [];
  for await (const { type, data } of run({ files: [path] })) {
    // The reason why a file cannot be loaded appears only here.
    if (type === 'test:stderr') process.stderr.write(data.message);
    if (type === 'test:pass' && data.skip) failures.push({ test: data.name, error: `Skipped: ${data.skip}` });
    if (type === 'test:fail' && data.details.error.failureType !== 'subtestsFailed')
      failures.push({ test: data.name, error: inspect(data.details.error.cause) });
  }
  return failures;
}

/** Runs these parts of the release's scenario `manual`, or all if none is named. It stops at its first failure. */
export async function runManual(cwd: string, parts: readonly string[]): Promise<FailedTest[]> {
  const { code, stdout, stderr } = await runProgram(
    [process.execPath, 'dist/test/scenarios/manual/main.js', ...parts],
    { cwd },
  );
  console.log(stdout.trimEnd().replace(/^/gm, '    '));
  return code === 0 ? [] : [{ test: /^FAILED (.*) \(/m.exec(stdout)?.[1] ?? 'the scenario', error: stderr }];
}

import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { listDirectory } from '#runtime/util/list-directory.ts';
import { runProgram } from '#test/support/command.ts';
import { LIBRARIES } from './redirect.ts';
import type { FailedTest } from './verdict.ts';
import { TSC } from './workspace.ts';

/** Writes the TypeScript blocks of the manual that import a library. A block may name its file in its first line. */
function extractPrograms(workspace: string): string[] {
  const docs = join(workspace, 'docs');
  const pages = listDirectory(docs, { recursive: true }).filter((page) => page.endsWith('.md'));
  return pages.flatMap((page) => {
    const blocks = readFileSync(join(docs, page), 'utf8').match(/(?<=^```ts\n).*?(?=^```$)/gms) ?? [];
    const programs = blocks.filter((block) => block.includes(" from 'potoroo/"));
    const directory = join('programs', page);
    return programs.map((program, index) => {
      const file = join(directory, /^\/\/ (\S+\.ts)\n/.exec(program)?.[1] ?? `${index + 1}.ts`);
      mkdirSync(join(workspace, directory), { recursive: true });
      writeFileSync(join(workspace, file), program);
      return file;
    });
  });
}

/** Compiles every released export, the manual's programs and these tests against the current declarations. */
export async function checkTypes(cwd: string, tests: readonly string[]): Promise<FailedTest[]> {
  const programs = extractPrograms(cwd);
  assert.ok(programs.length > 0, 'the manual has programs');
  const project = {
    extends: './tsconfig.json',
    // With an output directory, the compiler would look for the package's declarations among the sources.
    compilerOptions: { noEmit: true, incremental: false, outDir: null },
    include: [...Object.keys(LIBRARIES), ...programs, ...tests],
  };
  writeFileSync(join(cwd, 'tsconfig.programs.json'), JSON.stringify(project));
  const command = [process.execPath, TSC, '-p', 'tsconfig.programs.json', '--checkers', '1'];
  const { code, stdout, stderr } = await runProgram(command, { cwd });
  if (code === 0) return [];
  // Each error begins with its file, and continues on indented lines.
  return (stdout + stderr).split(/\n(?=\S)/).map((error) => ({ test: error.split('(')[0]!, error }));
}
